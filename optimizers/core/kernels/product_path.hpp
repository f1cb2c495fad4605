#pragma once

namespace starling::optimizers::kernels {

/// How the factors of a matrix product are multiplied. The sums are float32 on every path.
enum class product_path : unsigned char {
  float32,
  bf16_native,    ///< Factors are rounded to bfloat16. Requires AVX-512 BF16.
  bf16_portable,  ///< The same arithmetic on any processor, slowly: the reference for tests.
};

}  // namespace starling::optimizers::kernels
