#include "deploy/config/defaults.hpp"

#include <doctest/doctest.h>

#include "actors/core/swarm/prepare.hpp"
#include "deploy/config/retired_keys.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/library/state/swarm_identity.hpp"
#include "deploy/library/swarm_builder.hpp"

using namespace starling;

namespace {

constexpr const char* masked = "topology.kind: star\nsecure_aggregation.enabled: true\n";
constexpr const char* table = "data: {kind: csv, path: t.csv}\n";

swarm_options options_of(const std::string& text, default_set set = default_set::current) {
  auto file = deploy::read_swarm_text(text, "swarm.yaml", "/", {}, set);
  REQUIRE_MESSAGE(file, deploy::to_string(file.error()));
  return file->options;
}

swarm_options on_hosts(std::string text, int hosts = 10, default_set set = default_set::current) {
  text += "\nhosts.list:\n";
  for (int i = 0; i < hosts; ++i)
    text += "- {name: h" + std::to_string(i) + ", nodes: 1, address: \"127.0.0.1:1\"}\n";
  return options_of(text, set);
}

std::string value_of(const char* path, const swarm_options& options) {
  return deploy::find_key(path)->write(options).value_or("none");
}

}  // namespace

TEST_CASE("defaults: a row applies only where it suits the run") {
  const auto applied = options_of("{}").defaults.applied;
  REQUIRE(applied.size() == 1);
  CHECK(applied.front().key == "checkpoint.automatic");
  const auto hosts = on_hosts("").hosts;
  CHECK(hosts.agree_on_model);
  CHECK(hosts.needs_majority());
  CHECK(hosts.return_within == std::chrono::hours(24));
  for (const char* other :
       {"privacy.epsilon: 3", "secure_aggregation.enabled: true", "strategy.personal: [bias]",
        "objective: {kind: function, shared: false}"}) {
    CHECK_MESSAGE(on_hosts(other).hosts.agree_on_model, other);
    CHECK_MESSAGE(!on_hosts(other, 10, default_set::edition_2).hosts.agree_on_model, other);
  }
  for (const char* other : {"objective.kind: function", "split.parts: 2", "program: a.onnx"})
    CHECK_MESSAGE(!on_hosts(other).hosts.agree_on_model, other);
  CHECK(on_hosts("topology.kind: star", 33).hosts.through_root);
  CHECK_FALSE(on_hosts("topology.kind: star", 32).hosts.through_root);
  CHECK_FALSE(on_hosts("topology.kind: star\nhosts.backup_roots: [h1]", 33).hosts.through_root);
}

TEST_CASE("defaults: every new run on hosts waits for a day, and stored ones keep their minute") {
  for (const char* workload : {"split.parts: 2", "program: a.onnx"}) {
    CAPTURE(workload);
    CHECK(on_hosts(workload).hosts.return_within == std::chrono::hours(24));
    const auto stored = on_hosts(workload, 10, default_set::edition_2).hosts;
    CHECK(stored.return_within == std::chrono::minutes(1));
    CHECK_FALSE(stored.needs_majority());
  }
  CHECK(on_hosts("split.parts: 2").hosts.needs_majority());
}

TEST_CASE("defaults: large gossip swarms and rings get sparse links") {
  CHECK(on_hosts("topology.kind: ring", 17).hosts.sparse);
  CHECK_FALSE(on_hosts("topology.kind: ring", 16).hosts.sparse);
  const auto gossip = on_hosts("topology.kind: gossip", 17);
  CHECK(gossip.hosts.sparse);
  CHECK(value_of("topology.neighbours", gossip) == "10");
  CHECK_FALSE(on_hosts("topology: {kind: gossip, neighbours: 0}", 17).hosts.sparse);
  CHECK_FALSE(on_hosts("topology.kind: mesh", 17).hosts.sparse);
}

TEST_CASE("defaults: a stated base value stays, also in the printed file") {
  const auto stated = on_hosts(
      "hosts: {agree_on_model: false, return_within: 1min, continue_with: quorum}\n"
      "checkpoint.automatic: false");
  CHECK(stated.defaults.applied.empty());
  CHECK(stated.hosts.continue_with.is_stated());
  CHECK_FALSE(on_hosts("").hosts.continue_with.is_stated());
  for (const auto& options : {stated, on_hosts(""), options_of(table)}) {
    const auto text = deploy::to_yaml(options);
    CHECK_FALSE(text.contains("edition"));
    CHECK(deploy::to_yaml(options_of(text)) == text);
  }
}

TEST_CASE("defaults: edition 2 changes nothing") {
  for (const std::string text : {table, masked, "objective.kind: function\n"}) {
    CHECK(deploy::to_yaml(on_hosts("swarm.edition: 2\n" + text)) ==
          deploy::to_yaml(on_hosts(text)));
  }
  CHECK(deploy::to_yaml(swarm_builder().edition(2).build().options()) ==
        deploy::to_yaml(swarm_builder().build().options()));
}

TEST_CASE("defaults: edition 1 is accepted only in a file that states every key") {
  const auto printed = deploy::to_yaml(on_hosts(table, 10, default_set::stored));
  REQUIRE(printed.contains("  edition: 1\n"));
  const auto again = options_of(printed);
  CHECK_FALSE(again.hosts.agree_on_model);
  CHECK(value_of("strategy.kind", again) == "sgd");
  CHECK(value_of("data.reader", again) == "3");

  const auto error_of = [](const std::string& text) {
    const auto file = deploy::read_swarm_text(text, "swarm.yaml", "/");
    REQUIRE_FALSE(file);
    CHECK(file.error().key == "swarm.edition");
    return file.error().message;
  };
  CHECK(error_of("swarm.edition: 1").contains("--print"));
  auto shorter = printed;
  const std::string line = "  continue_with: quorum\n";
  shorter.erase(shorter.find(line), line.size());
  CHECK(error_of(shorter).contains("it lacks hosts.continue_with"));
  CHECK(error_of("swarm.edition: 3") == "there is no edition 3; delete the key");
  CHECK_THROWS_AS((void)swarm_builder().edition(1), invalid_swarm);
  CHECK_THROWS_AS((void)swarm_builder().edition(3), invalid_swarm);
}

TEST_CASE("defaults: what was stored without an edition has the base values") {
  const auto stored = on_hosts(table, 10, default_set::stored);
  CHECK(stored.defaults.applied.empty());
  const auto earlier = deploy::earlier_defaults(on_hosts(table));
  CHECK(deploy::to_yaml(earlier.front()) == deploy::to_yaml(stored));
  CHECK(deploy::swarm_identity(earlier.front()) == deploy::swarm_identity(stored));
  CHECK(deploy::swarm_identity(earlier.back()) == deploy::swarm_identity(on_hosts(table)));
  CHECK(deploy::earlier_defaults(on_hosts(std::string("swarm.edition: 2\n") + table))
            .front()
            .defaults.set == default_set::edition_2);
  CHECK(deploy::first_swarm_identity(on_hosts("")) ==
        deploy::first_swarm_identity(on_hosts("", 10, default_set::stored)));
}

TEST_CASE("defaults: a retired key is hashed as in release 0.5.0, and is not printed") {
  const std::string script = "script.file: train.py\n";
  const auto plain = options_of(script);
  CHECK(deploy::to_stable_yaml(plain).contains("wait_for_model: true"));
  CHECK_FALSE(deploy::to_yaml(plain).contains("wait_for_model"));
  CHECK(deploy::retired_key_warnings(plain).empty());

  const auto asked = options_of(script + "script.wait_for_model: false");
  CHECK(deploy::to_stable_yaml(asked) == deploy::to_stable_yaml(plain));
  CHECK(deploy::retired_key_warnings(asked) ==
        std::vector<std::string>{
            "script.wait_for_model: false has no effect any more; delete the key"});
  CHECK_FALSE(
      deploy::to_stable_yaml(deploy::earlier_defaults(asked).front()).contains("wait_for_model"));
}

TEST_CASE("defaults: hosts that compare equal sum running statistics in the same width") {
  const std::string normed = std::string(masked) +
                             "data: {samples: 200, side: 4}\n"
                             "model: {kind: network, stack: [dense 4, batch_norm, dense 10]}\n";
  const auto is_wide = [](const swarm_options& options) {
    const bool wide = actors::prepare(options).run.wide_statistics;
    const auto compared = deploy::binding_settings(options);
    const auto word = compared.find(wide_statistics_path);
    CHECK(wide == (word != compared.end() && word->second == "true"));
    return wide;
  };
  for (const std::string value : {"", "auto", "true", "false"}) {
    CAPTURE(value);
    auto text = normed;
    if (!value.empty()) text.append(wide_statistics_path).append(": ").append(value);
    const auto fresh = on_hosts(text);
    CHECK(is_wide(fresh));
    CHECK(deploy::retired_key_warnings(fresh).size() == (value == "false" ? 1 : 0));
    CHECK(deploy::to_yaml(fresh).contains("wide_statistics") == (value == "true"));

    const auto stored = on_hosts(text, 10, default_set::stored);
    CHECK(is_wide(stored) == (value == "true"));
    CHECK(is_wide(options_of(deploy::to_yaml(stored))) == (value == "true"));
    const auto earlier = deploy::earlier_defaults(fresh);
    CHECK(deploy::swarm_identity(earlier.front()) == deploy::swarm_identity(stored));
    CHECK(is_wide(earlier.back()) == (value.empty() || value == "true"));
  }

  const auto alone = options_of(normed + wide_statistics_path + ": false");
  const auto begun = actors::prepare(alone).run;
  CHECK(begun.wide_statistics);
  CHECK(begun.checkpoint_notes.contains("wide statistics"));
}

TEST_CASE("defaults: a struct gets them too, and keeps what the program has set") {
  const auto list = on_hosts("").hosts.list;
  const auto hosts_of = [](const swarm_builder& builder) {
    return builder.build().options().hosts;
  };
  for (const auto& hosts : {hosts_of(swarm_builder().host_list(list)),
                            hosts_of(swarm_builder().hosts({.list = list}))}) {
    CHECK(hosts.agree_on_model);
    CHECK(hosts.needs_majority());
    CHECK(hosts.return_within == std::chrono::hours(24));
  }
  const auto stated = hosts_of(swarm_builder().hosts({.list = list,
                                                      .return_within = std::chrono::minutes(1),
                                                      .agree_on_model = false,
                                                      .continue_with = host_rule::quorum}));
  CHECK_FALSE(stated.agree_on_model);
  CHECK_FALSE(stated.needs_majority());
  CHECK(stated.return_within == std::chrono::minutes(1));

  auto options = on_hosts("");
  CHECK(hosts_of(swarm_builder(options)).agree_on_model);
  options.hosts.agree_on_model = false;
  CHECK_FALSE(hosts_of(swarm_builder(options)).agree_on_model);

  const auto trained_on = [](dataset::csv data) {
    auto used =
        swarm_builder().build().train(model::mlp{}, strategy::sgd{}, std::move(data)).options();
    deploy::apply_defaults(used);
    return used;
  };
  CHECK(value_of("data.test_fraction", trained_on({.path = "t.csv"})) == "0.1");
  CHECK(value_of("data.detect_regression", trained_on({.path = "t.csv"})) == "true");
  CHECK(value_of("data.test_fraction", trained_on({.path = "t.csv", .test_fraction = 0.2})) ==
        "0.2");
}

TEST_CASE("defaults: a value is withdrawn when the program changes the run") {
  auto options = on_hosts("");
  SUBCASE("to a split model") {
    options.split.parts = 2;
    deploy::apply_defaults(options);
  }
  SUBCASE("to a search") {
    const auto found = swarm_builder(options)
                           .build()
                           .minimise(objective::function{"sphere", 2})
                           .max_rounds(2)
                           .virtual_time()
                           .run();
    CHECK(found.rounds == 2);
    deploy::apply_defaults(options, {.searches = true});
  }
  SUBCASE("to calls") {
    deploy::apply_defaults(options, {.has_rounds = false});
  }
  CHECK_FALSE(options.hosts.agree_on_model);
}

TEST_CASE("defaults: a program that names no optimizer had a particle swarm, and has CMA-ES") {
  const auto options = swarm_builder().build().minimise(objective::function{"sphere", 2}).options();
  CHECK(value_of("strategy.kind", options) == "cma_es");
  CHECK(value_of("strategy.kind", deploy::earlier_defaults(options).front()) == "pso");
}

TEST_CASE("defaults: runs save by themselves in one process too, and with member privacy") {
  const char* const member_privacy = "privacy: {epsilon: 3, unit: member}";
  CHECK(options_of(table).checkpoint.automatic);
  CHECK(on_hosts(member_privacy).checkpoint.automatic);
  CHECK(on_hosts(member_privacy).seals_checkpoints());
  CHECK_FALSE(on_hosts(member_privacy, 10, default_set::edition_2).checkpoint.automatic);
}
