#include "deploy/config/overridden_text.hpp"

#include <doctest/doctest.h>

#include <string>
#include <utility>
#include <vector>

#include "deploy/config/presets.hpp"
#include "deploy/config/swarm_file.hpp"

using namespace starling::deploy;
using starling::default_set;

namespace {

using values = std::vector<std::pair<std::string, std::string>>;

std::vector<override_value> variables(const values& given) {
  std::vector<override_value> all;
  for (const auto& [key, value] : given)
    all.push_back({key, value, environment_name(key), override_value::rank::environment});
  return all;
}

/// The new text, after checking that it means what the old one means with the overrides.
std::string stated(const std::string& text, const std::vector<override_value>& overrides) {
  const auto meant = read_swarm_text(text, "s.yaml", ".", overrides);
  REQUIRE_MESSAGE(meant, (meant ? std::string() : to_string(meant.error())));
  const auto made = overridden_text(text, "s.yaml", overrides, meant->options);
  REQUIRE(made);
  const auto read = read_swarm_text(*made, "s.yaml", ".");
  REQUIRE_MESSAGE(read, (read ? std::string() : *made + to_string(read.error())));
  CHECK(to_yaml(read->options) == to_yaml(meant->options));
  CHECK(read->options.privacy.mentioned == meant->options.privacy.mentioned);
  CHECK(*overridden_text(*made, "s.yaml", overrides, read->options) == *made);
  return *made;
}

}  // namespace

TEST_CASE("an overridden text states the variables, and keeps the file's relative paths") {
  const auto text = stated(R"(rounds: {max: 5}
data: {path: "{host}.csv", label: y}
rounds.quorum: 0.5
hosts: {list: [{name: a, address: "10.0.0.1:1"}, {name: b, address: "10.0.0.2:1"}]}
)",
                           variables({{"rounds.max", "40"}, {"model.layers", "[auto, 8, auto]"}}));
  CHECK(text == R"(# rounds.max is from STARLING_ROUNDS_MAX.
# model.layers is from STARLING_MODEL_LAYERS.
rounds:
  max: 40
  quorum: 0.5
data:
  path: "{host}.csv"
  label: y
hosts:
  list:
    - {name: a, address: "10.0.0.1:1"}
    - {name: b, address: "10.0.0.2:1"}
model:
  layers: [auto, 8, auto]
)");
}

TEST_CASE("a text that the overrides do not change keeps its comments") {
  const std::string text = "rounds: {max: 5}  # enough\n";
  CHECK(stated(text, {}) == text);
  CHECK(stated(text, variables({{"rounds.max", "5"}})) == text);
}

TEST_CASE("an overridden text loses the keys of a replaced kind") {
  const auto text =
      stated("topology: {kind: gossip, fanout: 3}\n", variables({{"topology.kind", "ring"}}));
  CHECK(text.ends_with("topology:\n  kind: ring\n"));
}

TEST_CASE("a file that an earlier release has printed can get another kind") {
  const auto earlier = read_swarm_text("topology: {kind: ring}", "", ".", {}, default_set::stored);
  REQUIRE(earlier);
  const auto printed = to_yaml(earlier->options);
  REQUIRE(printed.contains("edition: 1"));
  CHECK(stated(printed, variables({{"topology.kind", "gossip"}})).contains("kind: gossip"));
}

TEST_CASE("in an overridden text a flag wins over a variable, in any order") {
  auto overrides = variables({{"rounds.max", "40"}});
  overrides.insert(overrides.begin(), {"rounds.max", "7", "--set rounds.max"});
  CHECK(stated("{}", overrides).ends_with("  max: 7\n"));
}

TEST_CASE("an overridden text takes a value as it is, whatever YAML would make of it") {
  for (const char* label :
       {"a: b", "null", "~", "-", "#1", "\"x\"", "a\\b", "[y]", " y", "größe"}) {
    CAPTURE(label);
    stated("data: {path: t.csv}\n", variables({{"data.label", label}}));
  }
}

TEST_CASE("an overridden text keeps short forms, empty sections and quoted numbers") {
  const auto seed = variables({{"swarm.seed", "3"}});
  stated("privacy:\n", seed);
  CHECK(stated("script: train.py\n", seed).contains("script:\n  file: train.py\n"));
  CHECK(stated("data: {path: t.csv, label: '7'}\n", seed).contains("label: \"7\"\n"));
}

TEST_CASE("every preset means the same as an overridden text") {
  std::size_t checked = 0;
  for (const auto& preset : presets()) {
    CAPTURE(preset.name);
    const std::string text(preset.text);
    if (!read_swarm_text(text, "s.yaml", ".")) continue;  // its module is not in this program
    stated(text, variables({{"swarm.seed", "99"}}));
    ++checked;
  }
  CHECK(checked > 10);
}

TEST_CASE("paths and threads are each machine's own") {
  const auto shared = without_local_keys(
      variables({{"checkpoint.path", "c"}, {"rounds.max", "4"}, {"aggregation.threads", "2"}}));
  REQUIRE(shared.size() == 1);
  CHECK(shared.front().key == "rounds.max");
}
