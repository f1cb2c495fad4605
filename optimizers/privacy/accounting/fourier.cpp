#include "optimizers/privacy/accounting/fourier.hpp"

#include <cmath>
#include <numbers>

namespace starling::optimizers {

fourier_transform::fourier_transform(std::size_t size)
    : size_(size), roots_{std::vector<double>(size), std::vector<double>(size)} {
  // Each root comes from the sine itself: a recurrence would accumulate rounding errors.
  const std::size_t half = size / 2;
  const std::size_t quarter = size / 4;
  for (std::size_t k = 0; k < quarter; ++k) {
    const double angle = std::numbers::pi * static_cast<double>(k) / static_cast<double>(half);
    roots_.real[half + k] = std::cos(angle);
    roots_.imaginary[half + k] = -std::sin(angle);
    roots_.real[half + quarter + k] = roots_.imaginary[half + k];
    roots_.imaginary[half + quarter + k] = -roots_.real[half + k];
  }
  for (std::size_t k = half - 1; k > 0; --k) {
    roots_.real[k] = roots_.real[2 * k];
    roots_.imaginary[k] = roots_.imaginary[2 * k];
  }
}

void fourier_transform::forward(complex_sequence& values) const {
  for (std::size_t half = size_ / 2; half > 0; half /= 2) {
    const double* const root_re = roots_.real.data() + half;
    const double* const root_im = roots_.imaginary.data() + half;
    for (std::size_t start = 0; start < size_; start += 2 * half) {
      double* const re = values.real.data() + start;
      double* const im = values.imaginary.data() + start;
      for (std::size_t k = 0; k < half; ++k) {
        const double x = re[k] - re[half + k];
        const double y = im[k] - im[half + k];
        re[k] += re[half + k];
        im[k] += im[half + k];
        re[half + k] = x * root_re[k] - y * root_im[k];
        im[half + k] = x * root_im[k] + y * root_re[k];
      }
    }
  }
}

void fourier_transform::inverse(complex_sequence& spectrum) const {
  for (std::size_t half = 1; half < size_; half *= 2) {
    const double* const root_re = roots_.real.data() + half;
    const double* const root_im = roots_.imaginary.data() + half;
    for (std::size_t start = 0; start < size_; start += 2 * half) {
      double* const re = spectrum.real.data() + start;
      double* const im = spectrum.imaginary.data() + start;
      for (std::size_t k = 0; k < half; ++k) {
        const double x = re[half + k] * root_re[k] + im[half + k] * root_im[k];
        const double y = im[half + k] * root_re[k] - re[half + k] * root_im[k];
        re[half + k] = (re[k] - x) / 2;
        im[half + k] = (im[k] - y) / 2;
        re[k] = (re[k] + x) / 2;
        im[k] = (im[k] + y) / 2;
      }
    }
  }
}

}  // namespace starling::optimizers
