#include "optimizers/embedded/small_mlp.hpp"

#include <doctest/doctest.h>

#include <cmath>

#include "optimizers/core/models/mlp.hpp"
#include "optimizers/embedded/drift_detector.hpp"

using namespace starling;
using messages::q20;

TEST_CASE("a step in firmware is the step of a server, in floats and in fixed point") {
  messages::random_source random(1);
  for (const std::size_t hidden : {0, 11, 32}) {
    const optimizers::small_mlp small{64, hidden, 10};
    std::vector<std::size_t> layers{64, hidden, 10};
    std::erase(layers, 0);
    const optimizers::mlp server(layers, model::activation::relu,
                                 optimizers::loss_kind::cross_entropy);
    REQUIRE(small.dimension() == server.dimension());
    std::vector<float> theirs(server.dimension()), inputs;
    for (auto& x : theirs) x = static_cast<float>(0.2 * random.normal());
    auto reals = theirs;
    std::vector<q20> fixed;
    for (const float x : theirs) fixed.push_back(messages::to_q20(x));
    std::vector sample{std::byte{3}};
    while (inputs.size() < 64) {
      const int level = static_cast<int>(random.below(64)) - 32;
      sample.push_back(static_cast<std::byte>(level));
      inputs.push_back(static_cast<float>(level) / 32);
    }
    const std::vector<float> label{3};
    const optimizers::batch one{inputs, label};
    CHECK(small.predict(reals.data(), sample.data()) ==
          std::lround(server.predict(theirs, one)[0]));
    CHECK(std::abs(messages::from_q20(small.loss(fixed.data(), sample.data())) -
                   server.descend(theirs, one, 0.125F)) < 1e-3);
    small.descend(reals.data(), sample.data(), 0.125F);
    small.descend(fixed.data(), sample.data(), messages::q20_one / 8);
    for (std::size_t i = 0; i < theirs.size(); ++i) {
      REQUIRE(std::abs(reals[i] - theirs[i]) < 1e-5);
      REQUIRE(std::abs(messages::from_q20(fixed[i]) - theirs[i]) < 2e-5);  // twenty of its units
    }
  }
}

TEST_CASE("drift is a jump, or a small shift that lasts, and noise is none") {
  optimizers::drift_detector drift;
  CHECK(drift.changed(1000, 100));
  for (int i = 0; i < 100; ++i) CHECK_FALSE(drift.changed(i % 2 == 0 ? 1060 : 940, 100));
  CHECK(drift.changed(800, 100));
  for (int i = 0; i < 4; ++i) CHECK(drift.changed(850, 100) == (i == 3));
  CHECK(drift.changed(850, 0));

  drift = {};
  CHECK(drift.changed(0.1, 0.5));
  CHECK_FALSE(drift.changed(0.1F, 0.5));
  for (int i = 0; i < 6; ++i) CHECK(drift.changed(0.95, 2) == (i == 5));
}
