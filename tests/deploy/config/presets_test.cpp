#include "deploy/config/presets.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <set>
#include <string>

#include "actors/core/compatibility/unusual_values.hpp"
#include "actors/core/swarm/prepare.hpp"
#include "deploy/config/swarm_file.hpp"
#include "tests/support/places.hpp"

namespace deploy = starling::deploy;

TEST_CASE("every preset is a swarm file, alone and in the folder of examples") {
  const std::filesystem::path folder = support::source_folder() / "examples";
  for (const auto& preset : deploy::presets()) {
    CAPTURE(preset.name);
    const auto alone = deploy::read_swarm_text(preset.text, std::string(preset.name), "/x");
    REQUIRE_MESSAGE(alone, deploy::to_string(alone.error()));
    CHECK(alone->options.name == std::filesystem::path(preset.name).filename());
    const auto path = folder / (std::string(preset.name) + ".yaml");
    CHECK(deploy::read_swarm_file(path));
    std::ifstream stream(path);
    CHECK(std::string(std::istreambuf_iterator<char>(stream), {}) == preset.text);
  }
}

TEST_CASE("presets name no edition, and those of papers and benchmarks keep their values") {
  const std::set<std::string_view> measured{"fedavg", "federated", "mnist",       "cnn",
                                            "resnet", "text",      "radio_fleet", "robots/fleet"};
  for (const auto& preset : deploy::presets()) {
    CAPTURE(preset.name);
    const auto defaults = deploy::read_swarm_text(preset.text, "", "/x")->options.defaults;
    CHECK(defaults.named_edition == 0);
    if (!measured.contains(preset.name)) continue;
    // Two are as they were when the presets were measured, and saving changes no result.
    for (const auto& entry : defaults.applied) {
      CHECK((entry.key == "rounds.wait_for_emulation" || entry.key == "radio.shared_medium" ||
             entry.key == "checkpoint.automatic"));
    }
  }
}

TEST_CASE("every example is a preset") {
  for (const auto& entry :
       std::filesystem::directory_iterator(support::source_folder() / "examples")) {
    if (entry.path().extension() != ".yaml") continue;
    CAPTURE(entry.path().string());
    CHECK(deploy::find_preset(entry.path().stem().string()));
  }
}

TEST_CASE("no preset and no example has an unusual value") {
  std::size_t checked = 0;
  for (const auto& entry :
       std::filesystem::recursive_directory_iterator(support::source_folder() / "examples")) {
    if (entry.path().extension() != ".yaml") continue;
    CAPTURE(entry.path().string());
    const auto file = deploy::read_swarm_file(entry.path());
    if (!file) continue;  // an attack grid, or a file with the kinds of another program
    const auto run = starling::actors::plan_swarm(file->options, {}, {});
    CHECK(starling::actors::unusual_value_warnings({run, {}, {}}).empty());
    ++checked;
  }
  CHECK(checked > deploy::presets().size());
}

TEST_CASE("the quickstart has ten nodes of which two lie, and a rule that withstands them") {
  const auto file = deploy::read_swarm_text(deploy::find_preset("quickstart")->text, "q", "/x");
  REQUIRE(file);
  CHECK(file->options.nodes == 10);
  CHECK(file->options.adversaries.count == 2);
  CHECK(std::get<starling::rule::automatic>(file->options.aggregation.rule).byzantine_max == 2);
  CHECK_FALSE(deploy::find_preset("elephant"));
}
