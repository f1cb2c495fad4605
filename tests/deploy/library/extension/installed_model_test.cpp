#include "deploy/library/extension/installed_model.hpp"

#include <doctest/doctest.h>

#include <stdexcept>

#include "deploy/config/swarm_file.hpp"
#include "deploy/library/extension/extensions.hpp"
#include "tests/optimizers/inference/nearest_mean.hpp"

using namespace starling;

namespace {

struct nearest_settings {
  double weight = 1;
};

}  // namespace

TEST_CASE("an installed kind of model is built again with the settings that it had") {
  extensions mine;
  mine.model<nearest_settings>(
      "nearest", "the nearer mean",
      {setting::number("weight", &nearest_settings::weight, 0, 10, "Of the loss.")},
      [](const nearest_settings& with, const optimizers::dataset&) {
        return std::make_shared<nearest_mean>(with.weight);
      });
  mine.install();
  const auto file = deploy::read_swarm_text("model: {kind: nearest, weight: 3}", "swarm.yaml", ".");
  REQUIRE(file);
  const auto section = deploy::own_model_section(file->options);
  const auto model = deploy::installed_model(section, {});
  CHECK(dynamic_cast<const nearest_mean&>(*model).weight == 3);
  CHECK(deploy::own_model_section({}).empty());
  CHECK_THROWS_AS(deploy::installed_model("model: {kind: mlp}", {}), std::runtime_error);
  extensions().install();
  CHECK_THROWS_AS(deploy::installed_model(section, {}), std::runtime_error);
}
