#include "optimizers/core/kernels/blas.hpp"
#include "messages/types/random.hpp"
#include "optimizers/core/kernels/product_threads.hpp"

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

TEST_CASE("a team of threads changes no bit of a layer's three products") {
  using namespace starling::optimizers;
  starling::messages::random_source random(1);
  const auto drawn = [&](std::size_t count) {
    std::vector<float> values(count);
    for (float& one : values) one = static_cast<float>(random.normal());
    return values;
  };
  for (const dense_shape& s : {dense_shape{129, 1'000, 331}, dense_shape{510, 256, 257}}) {
    const auto x = drawn(s.examples * s.inputs), w = drawn(s.outputs * s.inputs),
               d = drawn(s.examples * s.outputs);
    std::size_t parts = 0;
    const auto results_with = [&](std::size_t threads) {
      const thread_team team{threads, [&](std::size_t count, const auto& part) {
                               for (parts += count; count > 0;) part(--count);
                             }};
      const product_threads shared(team);
      std::vector all{d, x, w};
      add_layer_outputs(s, x.data(), w.data(), all[0].data());
      layer_input_deltas(s, d.data(), w.data(), all[1].data());
      add_weight_gradient(s, 0.5F, d.data(), x.data(), 1, all[2].data());
      return all;
    };
    const auto alone = results_with(1);
    for (const std::size_t threads : {2U, 3U, 7U}) CHECK((results_with(threads) == alone));
    CHECK(parts >= 3 * 3 * 2);
  }
}
