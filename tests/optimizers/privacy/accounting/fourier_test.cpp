#include "optimizers/privacy/accounting/fourier.hpp"

#include <cmath>
#include <cstddef>
#include <vector>

#include <doctest/doctest.h>

using namespace starling::optimizers;

TEST_CASE("the square of a spectrum is the spectrum of the circular convolution") {
  for (const std::size_t size : {4U, 8U, 256U}) {
    std::vector<double> values;
    for (std::size_t i = 0; i < size; ++i) values.push_back(static_cast<double>(i * i % 11));
    std::vector<double> expected(size);
    for (std::size_t i = 0; i < size; ++i) {
      for (std::size_t j = 0; j < size; ++j) expected[(i + j) % size] += values[i] * values[j];
    }
    const fourier_transform transform(size);
    complex_sequence sequence{values, std::vector<double>(size)};
    transform.forward(sequence);
    for (std::size_t k = 0; k < size; ++k) {
      const double re = sequence.real[k];
      const double im = sequence.imaginary[k];
      sequence.real[k] = re * re - im * im;
      sequence.imaginary[k] = 2 * re * im;
    }
    transform.inverse(sequence);
    for (std::size_t i = 0; i < size; ++i) {  // Values up to 10^4, with 15 digits.
      REQUIRE(std::abs(sequence.real[i] - expected[i]) < 1e-10);
      REQUIRE(std::abs(sequence.imaginary[i]) < 1e-10);
    }
  }
}
