#include "optimizers/networks/layers/text/attention.hpp"

#include <doctest/doctest.h>

#include "optimizers/networks/layers/gradient_error.hpp"
#include "tests/optimizers/networks/layers/try_layer.hpp"

using namespace starling::optimizers;

TEST_CASE("attention's way back agrees with central differences") {
  for (const std::size_t heads : {1U, 2U, 3U}) {
    const layer_shape inputs{1, 5, 6};
    CHECK(gradient_error(attention(heads, inputs), inputs) < 0.02);
  }
  CHECK(gradient_error(attention(1, {1, 19, 17}), {1, 19, 17}) < 0.02);
}

TEST_CASE("no place sees what comes behind it") {
  const layer_shape shape{1, 4, 2};
  const attention one(1, shape);
  std::vector<float> w(one.dimension());
  starling::messages::random_source random(1);
  one.initialise(w, random);
  const auto before = outputs_of(one, w, {1, 2, 3, 4, 5, 6, 7, 8});
  const auto after = outputs_of(one, w, {1, 2, 3, 4, 5, 6, -9, 9});
  for (std::size_t i = 0; i < 6; ++i) CHECK(before[i] == after[i]);
  CHECK(before[6] != after[6]);
}
