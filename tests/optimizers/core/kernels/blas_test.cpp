#include "optimizers/core/kernels/blas.hpp"
#include "messages/types/random.hpp"

#include <doctest/doctest.h>

#include <cstdlib>
#include <optional>
#include <string>
#include <vector>

using starling::optimizers::better_blas_kernel;
using starling::optimizers::blas_kernel;
using starling::optimizers::vector_width;

TEST_CASE("a wider processor than the kernel asks for the kernel of its width") {
  for (const char* narrow : {"Prescott", "Core2", "Nehalem", "Sandybridge", "Unknown"}) {
    CHECK(better_blas_kernel(narrow, vector_width::avx512) == "SKYLAKEX");
    CHECK(better_blas_kernel(narrow, vector_width::avx2) == "HASWELL");
    CHECK(better_blas_kernel(narrow, vector_width::sse) == std::nullopt);
  }
  CHECK(better_blas_kernel("Haswell", vector_width::avx512) == "SKYLAKEX");
  CHECK(better_blas_kernel("Zen", vector_width::avx512) == "SKYLAKEX");
}

TEST_CASE("a kernel as wide as the processor stays") {
  for (const char* wide : {"SkylakeX", "Cooperlake", "SapphireRapids"}) {
    CHECK(better_blas_kernel(wide, vector_width::avx512) == std::nullopt);
  }
  for (const char* middle : {"Haswell", "Zen"}) {
    CHECK(better_blas_kernel(middle, vector_width::avx2) == std::nullopt);
  }
}

TEST_CASE("the user's own choice of kernel stands") {
  const char* chosen = std::getenv("OPENBLAS_CORETYPE");
  const std::optional<std::string> before =
      chosen == nullptr ? std::nullopt : std::optional<std::string>(chosen);
  setenv("OPENBLAS_CORETYPE", "PRESCOTT", 1);
  CHECK(better_blas_kernel() == std::nullopt);
  if (before) {
    setenv("OPENBLAS_CORETYPE", before->c_str(), 1);
  } else {
    unsetenv("OPENBLAS_CORETYPE");
  }
  CHECK_FALSE(blas_kernel().empty());
}

TEST_CASE("a large layer takes the same step into other memory as in place") {
  starling::messages::random_source random(1);
  const auto drawn = [&](std::size_t size) {
    std::vector<float> values(size);
    for (float& one : values) one = static_cast<float>(random.uniform(-1, 1));
    return values;
  };
  for (const std::size_t examples : {1, 5, 32}) {
    CAPTURE(examples);
    const starling::optimizers::dense_shape s{examples, 785, 2601};
    const auto deltas = drawn(examples * s.outputs), inputs = drawn(examples * s.inputs);
    auto weights = drawn(s.inputs * s.outputs);
    std::vector<float> apart(weights.size());
    for (float* to : {apart.data(), weights.data()})
      step_weights(s, -0.1F, deltas.data(), inputs.data(), weights.data(), to);
    CHECK(apart == weights);
  }
}
