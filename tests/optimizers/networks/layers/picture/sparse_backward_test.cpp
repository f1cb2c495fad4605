#include "optimizers/networks/layers/picture/sparse_backward.hpp"

#include <doctest/doctest.h>

#include "optimizers/networks/layers/gradient_error.hpp"
#include "optimizers/networks/layers/picture/padded_image.hpp"
#include "tests/optimizers/core/kernels/products/product_oracle.hpp"

using namespace starling::optimizers;

namespace {

/// The input deltas of one example by the definition.
std::vector<float> plain_input_deltas(const sparse_backward& c, const float* w, const float* d) {
  arena memory;
  padded_image sums(c.inputs, c.options.margin(), 1, c.options.kernel, c.options.stride, c.outputs,
                    memory);
  const auto windows = sums.windows();
  const std::size_t filters = c.outputs.channels;
  for (std::size_t p = 0; p < c.outputs.pixels(); ++p) {
    for (std::size_t i = 0; i < windows.pieces * windows.length; ++i) {
      float& sum = sums.corners()[p][i / windows.length * windows.stride + i % windows.length];
      for (std::size_t f = 0; f < filters; ++f) sum += d[p * filters + f] * w[i * filters + f];
    }
  }
  std::vector<float> all(c.inputs.size());
  sums.store(all.data());
  return all;
}

}  // namespace

TEST_CASE("sparse deltas give the gradients of the dense pass, with any stride and padding") {
  starling::messages::random_source random(12);
  const layer_shape inputs{6, 9, 17};
  for (const auto& o : std::vector<convolution::options>{
           {5, 3, 1}, {70, 3, 2}, {4, 5, 1, 0}, {3, 2, 3, 1}, {6, 3, 2, 2}, {2, 4, 3, 0}}) {
    const convolution one(o, inputs);
    CAPTURE(one.name());
    const sparse_backward sparse{o, inputs, one.outputs()};
    const std::size_t size = one.outputs().size();
    const auto w = kernels::small_integers(one.dimension(), random);
    const auto x = kernels::small_integers(2 * inputs.size(), random);
    // The first example decides on the pass. Here that has only zeros, and the second one none.
    std::vector<float> deltas(2 * size);
    for (std::size_t i = size; i < 2 * size; ++i)
      deltas[i] = 1 + static_cast<float>(random.below(4));
    CHECK(sparse.pays(deltas.data()));
    CHECK_FALSE(sparse.pays(&deltas[size]));
    arena memory;
    std::vector<float> below(x.size(), 9), gradient = w;
    one.backward({.examples = 2, .parameters = w.data(), .inputs = x.data(), .scratch = &memory},
                 {deltas.data(), below.data(), gradient.data()});
    std::vector<float> dense_below(inputs.size(), 9), dense_gradient = w;
    one.backward(
        {.examples = 1, .parameters = w.data(), .inputs = &x[inputs.size()], .scratch = &memory},
        {&deltas[size], dense_below.data(), dense_gradient.data()});
    CHECK(gradient == dense_gradient);
    CHECK(dense_below == plain_input_deltas(sparse, w.data(), &deltas[size]));
    dense_below.insert(dense_below.begin(), inputs.size(), 0.0F);
    CHECK(below == dense_below);
  }
}

TEST_CASE("the input deltas of a strided convolution agree with central differences") {
  const layer_shape inputs{5, 7, 12};
  const convolution one({4, 3, 2}, inputs);
  CHECK(sparse_backward{one.details(), inputs, one.outputs()}.pays_for_inputs());
  CHECK(gradient_error(one, inputs) < 0.02);
}
