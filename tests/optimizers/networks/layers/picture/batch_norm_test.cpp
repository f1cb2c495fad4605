#include "optimizers/networks/layers/picture/batch_norm.hpp"

#include <doctest/doctest.h>

#include "optimizers/networks/layers/gradient_error.hpp"
#include "tests/optimizers/networks/layers/try_layer.hpp"

using namespace starling::optimizers;

TEST_CASE("while learning, a channel has mean 0 and deviation 1 over all examples") {
  const batch_norm one({1, 1, 2});
  const std::vector<float> parameters{1, 2, 0, 1, 0, 0, 1, 1};
  const std::vector<float> x{1, 5, 3, 9};
  std::vector<float> out(4);
  std::vector<float> kept(8);
  std::vector<float> gradient(8);
  arena memory;
  const layer::step s{2, parameters.data(), x.data(), out.data(), kept.data(), &memory, 1};
  one.forward(s);
  const std::vector<float> expected{-1, -1, 1, 3};
  for (std::size_t i = 0; i < 4; ++i) CHECK(out[i] == doctest::Approx(expected[i]).epsilon(1e-4));
  const std::vector<float> none(4);
  one.backward(s, {none.data(), nullptr, gradient.data()});
  // How far the means 2 and 7 and the variances 1 and 4 are from what had been seen.
  const std::vector<float> away{-2, -7, 0, -3};
  for (std::size_t i = 0; i < 4; ++i) {
    CHECK(gradient[4 + i] == doctest::Approx(away[i]).epsilon(1e-3));
  }
  CHECK(one.layout()[2].observed);
}

TEST_CASE("when it is asked, what was seen counts") {
  const auto out = outputs_of(batch_norm({1, 1, 2}), {1, 2, 0, 1, 2, 7, 1, 4}, {3, 9});
  CHECK(out[0] == doctest::Approx(1).epsilon(1e-4));
  CHECK(out[1] == doctest::Approx(3).epsilon(1e-4));
}

TEST_CASE("the way back through batch normalisation agrees with central differences") {
  CHECK(gradient_error(batch_norm({5, 3, 6}), {5, 3, 6}) < 0.02);
}
