#include "deploy/config/editions.hpp"

#include <doctest/doctest.h>

#include "deploy/config/swarm_file.hpp"
#include "deploy/library/state/swarm_identity.hpp"
#include "deploy/library/swarm_builder.hpp"
#include "deploy/server/federation/plan/plan_settings.hpp"

using namespace starling;

namespace {

const std::string second = "swarm.edition: 2\n";
const std::string masked = "topology.kind: star\nsecure_aggregation.enabled: true\n";

swarm_options on_hosts(std::string text, int hosts = 10) {
  text += "\nhosts.list:\n";
  for (int i = 0; i < hosts; ++i)
    text += "- {name: h" + std::to_string(i) + ", nodes: 1, address: \"127.0.0.1:1\"}\n";
  auto file = deploy::read_swarm_text(text, "swarm.yaml", "/");
  REQUIRE_MESSAGE(file, deploy::to_string(file.error()));
  return file->options;
}

}  // namespace

TEST_CASE("editions: the second gives its values only where they suit the run") {
  CHECK(on_hosts("").edition.applied.empty());
  CHECK(deploy::read_swarm_text(second, "", "/")->options.edition.applied.empty());
  const auto hosts = on_hosts(second).hosts;
  CHECK(hosts.agree_on_model);
  CHECK(hosts.prefer_swarm_model == true);
  CHECK(hosts.return_within == std::chrono::hours(24));
  for (const char* other :
       {"privacy.epsilon: 3", "secure_aggregation.enabled: true", "strategy.personal: [bias]",
        "objective.kind: function", "split.parts: 2", "program: a.onnx"})
    CHECK_MESSAGE(!on_hosts(second + other).hosts.agree_on_model, other);
  CHECK(on_hosts(second + "topology.kind: star", 33).hosts.through_root);
  CHECK_FALSE(on_hosts(second + "topology.kind: star", 32).hosts.through_root);
  CHECK_FALSE(
      on_hosts(second + "topology.kind: star\nhosts.backup_roots: [h1]", 33).hosts.through_root);
  const auto wide = [](const char* more) {
    return on_hosts(second + masked + more).secure_aggregation.wide_statistics;
  };
  CHECK(wide("model: {kind: network, stack: [conv 2, batch_norm, dense auto]}") == true);
  CHECK(wide("") == true);  // a client may bring the model
  CHECK_FALSE(wide("model.kind: softmax").has_value());
  CHECK_FALSE(wide("privacy.epsilon: 3").has_value());
  CHECK_FALSE(wide("secure_aggregation.wide_statistics: auto").has_value());
}

TEST_CASE("editions: the second waits for emulated delays, unless a deadline is set") {
  const auto waits = [](const std::string& text) {
    return deploy::read_swarm_text(text, "", "/")->options.rounds.wait_for_emulation;
  };
  CHECK(waits(second + "faults.work: 1s") == true);
  CHECK(waits(second + "links.emulate.bandwidth: 1kbit/s") == true);
  CHECK(waits(second + "faults.work: 1s\nrounds.wait_for_emulation: false") == false);
  CHECK_FALSE(waits(second + "faults.work: 1s\nrounds.deadline: 2s").has_value());
  CHECK_FALSE(waits("faults.work: 1s").has_value());
}

TEST_CASE("editions: large gossip swarms and rings get sparse links") {
  CHECK(on_hosts(second + "topology.kind: ring", 17).hosts.sparse);
  CHECK_FALSE(on_hosts(second + "topology.kind: ring", 16).hosts.sparse);
  const auto gossip = on_hosts(second + "topology.kind: gossip", 17);
  CHECK(gossip.hosts.sparse);
  CHECK(std::get<topology::gossip>(gossip.topology).neighbours == 10);
  CHECK_FALSE(on_hosts(second + "topology: {kind: gossip, neighbours: 0}", 17).hosts.sparse);
  CHECK_FALSE(on_hosts(second + "topology.kind: mesh", 17).hosts.sparse);
}

TEST_CASE("editions: a stated default stays, also in the printed file") {
  const auto stated = on_hosts(second +
                               "hosts: {agree_on_model: false, return_within: 1min, continue_with: "
                               "quorum}\ncheckpoint.automatic: false");
  CHECK(stated.edition.applied.empty());
  for (const auto& options : {stated, on_hosts(second)}) {
    const auto text = deploy::to_yaml(options);
    CHECK(deploy::to_yaml(deploy::read_swarm_text(text, "", "/")->options) == text);
  }
}

TEST_CASE("editions: an unknown one asks for an upgrade") {
  CHECK(deploy::read_swarm_text("swarm.edition: 3", "", "/").error().message ==
        "this release has no edition 3; upgrade Starling");
  CHECK_FALSE(deploy::read_swarm_text("swarm.edition: 0", "", "/"));
  CHECK_THROWS_AS((void)swarm_builder().edition(3).build(), invalid_swarm);
}

TEST_CASE("editions: hosts and checkpoints compare the values, and not the number") {
  const auto by_number = on_hosts(second + masked);
  const auto by_keys =
      on_hosts(masked +
               "secure_aggregation.wide_statistics: true\nhosts.return_within: 24h\n"
               "hosts.continue_with: majority\ncheckpoint.automatic: true");
  CHECK(deploy::swarm_identity(by_number) == deploy::swarm_identity(by_keys));
  CHECK(deploy::binding_settings(by_number) == deploy::binding_settings(by_keys));
  CHECK(deploy::file_marks(by_number) == deploy::file_marks(by_keys));
  CHECK(deploy::to_stable_yaml(by_number) == deploy::to_stable_yaml(by_keys));
  CHECK(deploy::binding_settings(by_number) != deploy::binding_settings(on_hosts(masked)));
  CHECK(deploy::first_swarm_identity(on_hosts(second)) ==
        deploy::first_swarm_identity(on_hosts("")));
}

TEST_CASE("editions: the builder keeps what a program has set") {
  const auto list = on_hosts("").hosts.list;
  const auto agrees = [](const swarm_builder& builder) {
    return builder.build().options().hosts.agree_on_model;
  };
  CHECK(agrees(swarm_builder().edition(2).host_list(list)));
  CHECK(agrees(swarm_builder().host_list(list).edition(2)));
  CHECK_FALSE(agrees(swarm_builder().host_list(list)));
  CHECK_FALSE(agrees(swarm_builder().edition(2).hosts({.list = list, .agree_on_model = false})));
  auto options = on_hosts(second);
  CHECK(agrees(swarm_builder(options)));
  CHECK_FALSE(agrees(swarm_builder(options).edition(1)));
  options.hosts.agree_on_model = false;
  CHECK_FALSE(agrees(swarm_builder(options)));
  options =
      swarm_builder().edition(2).hosts({.list = list, .agree_on_model = true}).build().options();
  CHECK(options.hosts.prefer_swarm_model == true);
  CHECK(deploy::apply_edition(options) ==
        std::vector<std::string>{"hosts.return_within: 24h", "hosts.continue_with: majority"});
}

TEST_CASE("editions: a value is withdrawn when the program changes the run") {
  auto options = on_hosts(second);
  SUBCASE("to a private one") {
    options.privacy.epsilon = 3;
    deploy::apply_edition(options);
  }
  SUBCASE("to a search") {
    const auto found = swarm_builder(options)
                           .build()
                           .minimise(objective::function{"sphere", 2})
                           .max_rounds(2)
                           .virtual_time()
                           .run();
    CHECK(found.rounds == 2);
    deploy::apply_edition(options, {.searches = true});
  }
  SUBCASE("to calls") {
    deploy::apply_edition(options, {.has_rounds = false});
  }
  CHECK_FALSE(options.hosts.agree_on_model);
  CHECK_FALSE(options.hosts.prefer_swarm_model.has_value());
}

TEST_CASE("editions: a plan holds the values, and a site accepts no number") {
  namespace fed = deploy::federation;
  fed::run_plan plan;
  plan.kind = actors::federation::run_kind::client;
  plan.sites = {"north", "south", "west"};
  for (const auto& site : plan.sites) plan.peers[site] = std::string(64, 'a');
  fed::add_setting(plan, {"swarm.edition", "2", ""});
  CHECK_THROWS_WITH(fed::options_of(plan), doctest::Contains("a plan cannot set this key"));
  auto secure = plan;
  fed::resolve_edition(plan);
  CHECK(plan.settings.empty());
  fed::add_setting(secure, {"secure_aggregation.enabled", "true", ""});
  fed::resolve_edition(secure);
  CHECK(secure.settings.size() == 2);
  secure.id = "run";
  CHECK(fed::options_of(secure).secure_aggregation.wide_statistics == true);
}
