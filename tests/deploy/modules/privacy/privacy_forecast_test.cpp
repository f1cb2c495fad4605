#include "deploy/modules/privacy/privacy_forecast.hpp"

#include <doctest/doctest.h>

#include <string>

#include "actors/core/swarm/prepare.hpp"

using namespace starling;

TEST_CASE("the forecast warns of a trained first model, and of seeded noise") {
  swarm_options options;
  options.nodes = 2;
  options.topology = topology::star{};
  options.rounds.max = 2;
  options.privacy = {.epsilon = 3, .rows = 100};
  const auto secret = deploy::forecast_privacy(actors::prepare(options).run);
  CHECK(secret.plan.starts_with("privacy at the end: "));
  CHECK(secret.warnings.empty());
  const auto continued = deploy::forecast_privacy(actors::prepare(options).run, true);
  CHECK(continued.warnings.at(0).starts_with("epsilon does not include what the first model"));
  options.privacy.danger_seeded_noise = true;
  const auto seeded = deploy::forecast_privacy(actors::prepare(options).run);
  CHECK(seeded.warnings.at(0).find("NOT PRIVATE") != std::string::npos);
}
