#include "deploy/config/combinations.hpp"

#include <doctest/doctest.h>

#include <regex>
#include <string>
#include <vector>

#include "actors/core/compatibility/table.hpp"
#include "deploy/config/key.hpp"
#include "deploy/library/swarm_builder.hpp"
#include "tests/simulation/one_number.hpp"

using namespace starling;

namespace {

using sentence_list = std::vector<std::string>;

/// The warnings that a run of one-number clients gives before its first round.
sentence_list warnings_before_run(swarm_options o) {
  o.rounds.max = 1;
  simulation::one_numbers clients(o.nodes);
  sentence_list warnings;
  bool begun = false;
  swarm_builder(o)
      .build()
      .train(clients.factory())
      .virtual_time()
      .on_round([&](const round_report&) { begun = true; })
      .on_news([&](const run_news& news) {
        if (news.what == run_news::kind::warning && !begun) warnings.push_back(news.text);
      })
      .run();
  return warnings;
}

}  // namespace

TEST_CASE("combinations: a key is set when it does not have the default of its kind") {
  swarm_options o;
  CHECK(deploy::keys_set(o, "strategy.*").empty());
  o.strategy = strategy::adam{.beta1 = 0.5F};
  CHECK(deploy::keys_set(o, "strategy.*") == sentence_list{"strategy.kind", "strategy.beta1"});
  CHECK(deploy::keys_set(o, "strategy.beta1") == sentence_list{"strategy.beta1"});
  CHECK(deploy::keys_set(o, "strategy.beta").empty());
}

TEST_CASE("combinations: every key that the table names exists") {
  const std::string text = deploy::combinations_markdown();
  const std::regex dotted(R"([a-z_]+(\.[a-z_][a-z_0-9]*)+)");
  std::size_t seen = 0;
  for (auto at = std::sregex_iterator(text.begin(), text.end(), dotted);
       at != std::sregex_iterator(); ++at, ++seen) {
    const std::string path = at->str();
    CHECK_MESSAGE((deploy::find_key(path) != nullptr || deploy::find_section(path) != nullptr),
                  path);
  }
  CHECK(seen > actors::rejected_combinations().size());
}

TEST_CASE("combinations: a program is warned of settings without effect before the first round") {
  swarm_options o;
  CHECK(warnings_before_run(o).empty());
  o.rounds.buffer = 4;
  o.strategy = strategy::fedprox{.mu = 1};
  const auto warnings = warnings_before_run(o);
  REQUIRE(warnings.size() == 2);
  CHECK(warnings[0].starts_with("rounds.buffer has no effect with topology.kind other than star"));
  CHECK(
      warnings[1].starts_with("strategy.kind, strategy.mu have no effect with the program's own"));
}

TEST_CASE("combinations: the features of each kind of node follow from the rules") {
  const std::string text = deploy::combinations_markdown();
  CHECK(text.find("| Personal layers | yes | yes | yes | yes |") != std::string::npos);
  CHECK(text.find("| Row privacy | yes | yes | no (1) | no (1) |") != std::string::npos);
}
