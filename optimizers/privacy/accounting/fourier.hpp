#pragma once

#include <cstddef>
#include <vector>

namespace starling::optimizers {

/// Complex numbers with their parts apart, so that loops over them vectorise.
struct complex_sequence {
  std::vector<double> real;
  std::vector<double> imaginary;
};

/// The radix-2 fast Fourier transform of one size. The spectrum is in bit-reversed order, which
/// does not matter to a convolution.
class fourier_transform {
 public:
  /// `size` is a power of two, at least 4, and the length of every sequence.
  explicit fourier_transform(std::size_t size);

  void forward(complex_sequence& values) const;
  /// Undoes `forward`, including the division by the size.
  void inverse(complex_sequence& spectrum) const;

 private:
  std::size_t size_;
  complex_sequence roots_;  ///< Element half + k is exp(-i pi k / half).
};

}  // namespace starling::optimizers
