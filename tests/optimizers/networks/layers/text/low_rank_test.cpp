#include "optimizers/networks/layers/text/low_rank.hpp"

#include <doctest/doctest.h>

#include "optimizers/networks/layers/gradient_error.hpp"
#include "tests/optimizers/networks/layers/try_layer.hpp"

using namespace starling::optimizers;

TEST_CASE("a narrow product is added to the wide one") {
  const low_rank one(2, 1, {1, 1, 2});
  // W is the identity, b 0; A = (1, 1) and B = (10, 20).
  CHECK(outputs_of(one, {1, 0, 0, 1, 0, 0, 1, 1, 10, 20}, {3, 4}) == std::vector<float>{73, 144});
  CHECK(one.layout()[3].name == "lora_b");
  CHECK(one.name() == "linear 2 lora 1");
}

TEST_CASE("at first an adapter changes nothing, and its way back is right") {
  const layer_shape inputs{1, 3, 4};
  const low_rank one(5, 2, inputs);
  const linear plain(5, inputs);
  starling::messages::random_source random(2);
  std::vector<float> parameters(one.dimension());
  one.initialise(parameters, random);
  const std::vector<float> x{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12};
  CHECK(outputs_of(one, parameters, x) ==
        outputs_of(plain, {parameters.begin(), parameters.begin() + 25}, x));
  CHECK(gradient_error(one, inputs) < 0.02);
}
