#include "actors/core/compatibility/table.hpp"

#include <doctest/doctest.h>

#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/swarm/prepare.hpp"
#include "aggregation/catalogue/rules.hpp"
#include "tests/simulation/one_number.hpp"

// tests/simulation/pairs_test.cpp holds the table against runs; here are its messages and limits.

using namespace starling;

namespace {

swarm_options ten_in(const topology::options& graph) {
  swarm_options o;
  o.topology = graph;
  return o;
}

swarm_options asynchronous_star_of_ten(std::size_t buffer) {
  auto o = ten_in(topology::star{});
  o.rounds.mode = round_mode::asynchronous;
  o.rounds.buffer = buffer;
  return o;
}

/// "KEY | message", or empty where the swarm is accepted.
std::string rejection_of(const swarm_options& o, const actors::plug_ins& own = {},
                         const actors::run_context& context = {}) {
  try {
    actors::plan_swarm(o, own, context);
  } catch (const invalid_swarm& e) {
    return e.key() + " | " + e.what();
  }
  return {};
}

void check_mentions(const std::string& text, std::initializer_list<std::string_view> parts) {
  for (const auto part : parts) CHECK_MESSAGE(text.find(part) != std::string::npos, text, part);
}

}  // namespace

TEST_CASE("compatibility: every rejection has a reason and a remedy, every warning a reason") {
  for (const auto& row : actors::rejected_combinations()) {
    CAPTURE(row.setting.text);
    CHECK_FALSE(row.reason.empty());
    CHECK_FALSE(row.remedy.empty());
    // `prepare` knows no key table, and must still find them all.
    CHECK((row.setting.holds != nullptr && row.other.holds != nullptr));
  }
  for (const auto& row : actors::ineffective_combinations()) CHECK_FALSE(row.reason.empty());
}

TEST_CASE("compatibility: a defence that gets one update at a time is rejected with the buffer") {
  std::vector<std::pair<std::string, aggregation_options>> defences{
      {"aggregation.rule", {.rule = rule::median{}}},
      {"aggregation.rule", {.rule = rule::trimmed_mean{}}},
      {"aggregation.rule", {.rule = rule::foolsgold{}}},
      {"aggregation.byzantine", {.rule = rule::median{1}}},
      {"aggregation.byzantine_ratio", {.byzantine_ratio = 0.2}},
      {"aggregation.changes[0].rule", {.changes = {{{2}, "median"}}}},
      {"aggregation.detect", {.detect = detector::distance}},
      {"aggregation.reputation.enabled", {.reputation = {.enabled = true}}},
      {"aggregation.by_loss.drop", {.by_loss = {.drop = 1}}}};
  for (const auto& [key, defence] : defences) {
    auto o = asynchronous_star_of_ten(1);
    o.aggregation = defence;
    CHECK(rejection_of(o).starts_with(key + " | "));
    check_mentions(rejection_of(o), {"rounds.buffer: 1", "raise rounds.buffer"});
    o.rounds.buffer = 5;
    CHECK(rejection_of(o) == "");
  }
}

TEST_CASE("compatibility: clipping protects a single update") {
  auto o = asynchronous_star_of_ten(1);
  o.aggregation.before = {before::clipping};
  CHECK(rejection_of(o) == "");
  o.aggregation = {.rule = rule::centered_clipping{}};
  CHECK(rejection_of(o) == "");
}

TEST_CASE("compatibility: the median of two updates or buckets is rejected with its cause") {
  auto o = ten_in(topology::pairs{});
  o.aggregation.rule = rule::median{};
  check_mentions(rejection_of(o), {"aggregation.rule | median", "topology.kind: pairs"});
  o.topology = topology::ring{};
  CHECK(rejection_of(o) == "");
  o.aggregation.before = {before::bucketing};
  check_mentions(rejection_of(o), {"bucketing + median", "lower aggregation.bucket"});
  o.aggregation.before = {};
  o.topology = topology::star{};
  o.rounds.sample = 0.2;
  check_mentions(rejection_of(o), {"aggregation.rule | median", "raise rounds.sample"});
}

TEST_CASE("compatibility: data poisoning is rejected where the adversary has its own data") {
  simulation::one_numbers clients(10);
  actors::plug_ins own;
  own.strategies = clients.factory();
  auto o = ten_in(topology::mesh{});
  o.adversaries = {1, attack::label_flip{}};
  check_mentions(rejection_of(o, own), {"adversaries.attack | ", "process", "sign_flip"});
  CHECK(rejection_of(o) == "");

  o.hosts.list = {{.name = "honest", .address = "", .nodes = 9}, {.name = "liar", .address = ""}};
  actors::run_context context{.known = actors::run_context::stage::run, .host = "honest"};
  CHECK(rejection_of(o, own, context) == "");
  context.host = "liar";
  check_mentions(rejection_of(o, own, context), {"adversaries.attack | "});
}

TEST_CASE("compatibility: Python clients get only the strategies and attacks that they support") {
  actors::plug_ins own;
  own.external_clients = true;
  own.strategies = [](messages::node_id) { return nullptr; };
  auto o = ten_in(topology::mesh{});
  o.strategy = strategy::fedprox{};
  check_mentions(rejection_of(o, own), {"strategy.kind | ", "fedprox", "supports"});
  own.clients_apply_fedprox = true;
  CHECK(rejection_of(o, own) == "");

  o.adversaries = {1, attack::label_flip{}};
  check_mentions(rejection_of(o, own), {"adversaries.attack | ", "label_flip", "supports"});
  own.clients_flip_labels = true;
  CHECK(rejection_of(o, own) == "");
  o.adversaries = {1, attack::backdoor{}};
  check_mentions(rejection_of(o, own), {"adversaries.attack | "});

  o.adversaries = {};
  for (const auto& kind : std::initializer_list<strategy::options>{
           strategy::adam{}, strategy::scaffold{}, strategy::fednova{}, strategy::pso{},
           strategy::process{}}) {
    o.strategy = kind;
    check_mentions(rejection_of(o, own), {"strategy.kind | "});
  }
}

TEST_CASE("compatibility: what depends on the task or the run is checked once these are known") {
  using stage = actors::run_context::stage;
  auto o = ten_in(topology::mesh{});
  o.adversaries = {1, attack::false_best{}};
  CHECK(rejection_of(o, {}, {.known = stage::swarm}) == "");
  check_mentions(rejection_of(o), {"false_best", "aggregation.rule"});

  o.adversaries = {};
  o.checkpoint.every = 5;
  CHECK(rejection_of(o) == "");
  check_mentions(rejection_of(o, {}, {.known = stage::run}),
                 {"checkpoint.every | ", "set checkpoint.path"});
  o.hosts.list = {{.name = "all", .address = "", .nodes = 10}};  // each host may have its own path
  CHECK(rejection_of(o, {}, {.known = stage::run}) == "");
}

TEST_CASE("compatibility: a step before the program's own rule is rejected, not dropped") {
  actors::plug_ins own;
  own.rules = [] { return *aggregation::make_rule(rule::options(rule::median{})); };
  auto o = ten_in(topology::mesh{});
  CHECK(rejection_of(o, own) == "");
  o.aggregation.before = {before::clipping};
  check_mentions(rejection_of(o, own), {"aggregation.before | ", "own rule"});
}

TEST_CASE("compatibility: gossip with the default fanout is accepted for one and two nodes") {
  for (const std::size_t nodes : {1U, 2U, 3U}) {
    swarm_options o;
    o.nodes = nodes;
    CHECK(actors::plan_swarm(o, {}, {}).graph->links({0}) == nodes - 1);
  }
}

TEST_CASE("compatibility: data.given is warned of, and a sample of several sites' rows is not") {
  auto o = ten_in(topology::mesh{});
  actors::run_context context{.known = actors::run_context::stage::run};
  const auto warnings = [&] {
    const actors::plug_ins own;
    const auto run = actors::plan_swarm(o, own, {});
    std::string all;
    for (const auto& one : actors::compatibility_warnings({run, own, context})) all += one;
    return all;
  };
  o.data = dataset::csv{.path = "site-{node}.csv"};
  o.evaluation.samples = 30;
  CHECK(warnings() == "");
  context.site_data = true;
  CHECK(warnings() == "");

  context.keys_set = [](std::string_view key) {
    return std::vector<std::string>(key == "data.given" ? 1U : 0U, "data.given");
  };
  check_mentions(warnings(), {"data.given has no effect", "set data.scale: given"});
  std::get<dataset::csv>(o.data).scale = dataset::scaling::given;
  CHECK(warnings() == "");
}
