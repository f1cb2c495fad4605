#include "actors/privacy/private_training.hpp"

#include <doctest/doctest.h>

#include <cmath>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "actors/core/control/run_control.hpp"
#include "actors/core/swarm/prepare.hpp"
#include "actors/core/swarm/swarm_driver.hpp"
#include "actors/privacy/privacy_account_driver.hpp"
#include "optimizers/privacy/accounting/accountant.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;

namespace {

swarm_options private_star(privacy_unit unit = privacy_unit::row) {
  swarm_options options;
  options.nodes = 3;
  options.topology = topology::star{};
  options.rounds.max = 8;
  options.model = model::mlp{{16, 10}};
  options.strategy = strategy::sgd{.work = {.local_steps = 2}};
  options.data = dataset::digits{.samples = 300, .side = 4};
  options.privacy = {.epsilon = 3, .unit = unit};
  return options;
}

run_result run_privately(const swarm_options& options, const actors::plug_ins& own = {},
                         actors::checkpoint_callback on_checkpoint = {}) {
  actors::run_settings settings;
  settings.virtual_time = true;
  settings.on_checkpoint = std::move(on_checkpoint);
  return actors::run_in_process(actors::prepare(options, own).run, settings);
}

actors::plug_ins with_ledger(optimizers::privacy_ledger start = {}) {
  actors::plug_ins own;
  own.ledger = std::make_shared<actors::memory_ledger>(std::move(start));
  return own;
}

double recorded(const actors::plug_ins& own) {
  return optimizers::epsilon_spent(own.ledger->read().value().entries, 1e-5);
}

std::string rejection_of(const swarm_options& options, const actors::plug_ins& own = {}) {
  try {
    static_cast<void>(actors::prepare(options, own));
  } catch (const invalid_swarm& error) {
    return error.key() + ": " + error.what();
  }
  return "accepted";
}

/// Refuses every charge after the first few, as a full disk would.
class failing_ledger final : public actors::ledger_store {
 public:
  [[nodiscard]] outcome read() const override { return optimizers::privacy_ledger(); }
  outcome charge(const optimizers::ledger_charge& /*charge*/) override {
    if (++charges_ <= 3) return optimizers::privacy_ledger();
    return messages::failure{
        optimizers::ledger_error{optimizers::ledger_error::kind::storage, "no space"}};
  }
  [[nodiscard]] std::string location() const override { return {}; }

 private:
  int charges_ = 0;
};

}  // namespace

TEST_CASE("a private run reports what its ledger holds, and ends just within its budget") {
  for (const auto unit : {privacy_unit::row, privacy_unit::member}) {
    const auto own = with_ledger();
    const auto result = run_privately(private_star(unit), own);
    CHECK(result.stopped_by == stop_reason::rounds_done);
    REQUIRE(result.privacy);
    CHECK(result.privacy->epsilon == doctest::Approx(recorded(own)));
    CHECK(result.privacy->epsilon <= 3);
    CHECK(result.privacy->epsilon > 2.9);
    double before = 0;
    for (const auto& round : result.per_round) {
      CHECK(round.epsilon > std::exchange(before, round.epsilon));
      CHECK(std::isnan(round.train_loss));
    }
    CHECK(rejection_of(private_star(unit), own).find("no room") != std::string::npos);
  }
}

TEST_CASE("secret noise differs in every run, and seeded noise repeats and says so") {
  for (const auto unit : {privacy_unit::row, privacy_unit::member}) {
    auto options = private_star(unit);
    CHECK(run_privately(options).model_hash != run_privately(options).model_hash);
    options.privacy.danger_seeded_noise = true;
    const auto result = run_privately(options);
    CHECK(result.trace_hash == run_privately(options).trace_hash);
    CHECK(result.model_hash == run_privately(options).model_hash);
    CHECK(result.privacy.value().seeded);
    CHECK(result.per_round.back().seeded_noise);
  }
}

TEST_CASE("the ledger's own limit ends a run early, with an evaluated model") {
  auto options = private_star();
  options.evaluation.every = 0;
  const auto own = with_ledger({.limit = optimizers::privacy_budget{2.6, 1e-5}, .entries = {}});
  const auto result = run_privately(options, own);
  CHECK(result.stopped_by == stop_reason::privacy_budget);
  CHECK(result.succeeded());
  CHECK(result.rounds < 8);
  CHECK(std::isfinite(result.loss));
  CHECK(recorded(own) <= 2.6);
}

TEST_CASE("rounds that a resumed run repeats are charged again, and a lost ledger is made up") {
  auto options = private_star();
  options.checkpoint.every = 2;
  options.privacy = {.epsilon = 100, .rows = 80, .noise_multiplier = 1};
  auto own = with_ledger();
  const auto first = run_privately(options, own, [&](const actors::checkpoint& saved) {
    if (saved.round.value == 4) own.resumed = std::make_shared<actors::checkpoint>(saved);
  });
  REQUIRE(own.resumed);
  CHECK(run_privately(options, own).privacy.value().epsilon > first.privacy.value().epsilon);
  CHECK(own.ledger->read().value().entries.at(0).steps == 24);
  own.ledger = std::make_shared<actors::memory_ledger>();
  CHECK(run_privately(options, own).privacy.value().epsilon ==
        doctest::Approx(first.privacy.value().epsilon));
}

TEST_CASE("no step is taken that the ledger could not record") {
  actors::plug_ins own;
  own.ledger = std::make_shared<failing_ledger>();
  const auto result = run_privately(private_star(), own);
  CHECK_FALSE(result.succeeded());
  CHECK(result.detail.find("no space") != std::string::npos);
  CHECK(result.privacy.value().steps == 4);  // the first charge is for the row count
}

TEST_CASE("a node's steps beyond the budget are refused, whichever node took the others") {
  auto options = private_star();
  options.privacy.rows = 80;
  actors::privacy_account account(options, with_ledger().ledger, 0);
  CHECK(account.charge({0}, 16));
  CHECK_FALSE(account.charge({0}, 2));
  CHECK(account.charge({1}, 16));
  CHECK_FALSE(account.charge({1}, 2));
  CHECK(account.epsilon() <= 3);
}

TEST_CASE("a resumed host that has saved steps ends in the same round as the others") {
  auto options = private_star();
  options.rounds.max = 100;
  options.privacy.rows = 80;
  options.privacy.sample_rate = 0.1;
  options.privacy.noise_multiplier = 1.5;
  actors::privacy_account other(options, with_ledger().ledger, 0);
  other.follow_swarm();
  REQUIRE(other.ends_early());
  REQUIRE(other.last_round() > 10);
  actors::privacy_account resumed(options, with_ledger().ledger, 10,
                                  {.resumed = other.planned_history(2).entries});
  resumed.follow_swarm();
  CHECK(resumed.last_round() == other.last_round());
}

TEST_CASE("a host whose budget is spent returns to its unfinished run, and to no other") {
  auto options = private_star();
  options.hosts.continue_with = host_rule::majority;
  const support::scratch_folder folder;
  auto own = with_ledger();
  SUBCASE("in memory") {}
  SUBCASE("in a new folder") {
    own.ledger = actors::open_ledger_store(folder.path() / "new" / "data.ledger");
  }
  actors::privacy_account crashed(options, own.ledger, 0);
  crashed.follow_swarm();
  REQUIRE(crashed.charge({0}, 16));
  const auto spent = recorded(own);

  auto other = options;
  ++other.seed;
  CHECK_THROWS_AS(actors::privacy_account(other, own.ledger, 0), invalid_swarm);
  CHECK_THROWS_AS(run_privately(options, own), invalid_swarm);  // in one process

  actors::privacy_account returned(options, own.ledger, 0);
  returned.follow_swarm();
  CHECK(returned.last_round() == 8);
  CHECK_FALSE(returned.charge({0}, 1));
  CHECK(recorded(own) == spent);
  CHECK(returned.epsilon() == doctest::Approx(spent).epsilon(0.01));

  run_result result;
  result.stopped_by = stop_reason::hosts_gone;
  actors::complete_private_result(returned, result);
  CHECK(rejection_of(options, own) == "accepted");
  result.stopped_by = stop_reason::rounds_done;
  actors::complete_private_result(returned, result);
  CHECK(rejection_of(options, own).find("no room for a round") != std::string::npos);
}

TEST_CASE("a noisy row count has the accounted deviation, and is drawn once for a node") {
  auto options = private_star();
  options.privacy.danger_seeded_noise = true;
  actors::privacy_account account(options, with_ledger().ledger, 0);
  double squares = 0;
  for (std::uint32_t node = 0; node < 2000; ++node) {
    squares += std::pow(static_cast<double>(account.public_rows({node}, 5000)) - 5000, 2);
  }
  // The estimate has a relative standard deviation of 1.6 %.
  CHECK(std::abs(std::sqrt(squares / 2000) / account.planned().row_count.noise - 1) < 0.06);
  CHECK(account.public_rows({0}, 5000) == account.public_rows({0}, 1));
}

TEST_CASE("the noisy rule of member-level privacy cannot be replaced during the run") {
  const auto ready = actors::prepare(private_star(privacy_unit::member));
  run_control control;
  control.attach(ready.run.live);
  CHECK_FALSE(control.change(aggregation_options{}, 2));
}

TEST_CASE("settings that would leak are rejected") {
  using change = std::function<void(swarm_options&)>;
  const std::vector<std::pair<const char*, change>> cases{
      {"would not be private", [](auto& o) { o.privacy = {.clip = 2}; }},
      {"held-out rows", [](auto& o) { o.rounds.patience = 2; }},
      {"held-out rows", [](auto& o) { o.aggregation.by_loss.drop = 1; }},
      {"move or repeat", [](auto& o) { o.partition = partition::resampled{}; }},
      {"tokenize", [](auto& o) { o.data = dataset::text{"missing.txt"}; }},
      {"privacy.columns", [](auto& o) { o.data = dataset::csv{.scale = dataset::scaling::range}; }},
      {"group_norm", [](auto& o) { o.model = model::network{{" batch_norm", "dense auto"}}; }},
      {"only whole updates", [](auto& o) { o.strategy = strategy::process{{"train"}}; }},
      {"clipped sum",
       [](auto& o) {
         o.privacy.unit = privacy_unit::member;
         o.aggregation.rule = rule::median{};
       }},
      {"trusted aggregator", [](auto& o) {
         o.privacy.unit = privacy_unit::member;
         o.topology = topology::mesh{};
       }}};
  for (const auto& one : cases) {
    auto options = private_star();
    one.second(options);
    const auto message = rejection_of(options);
    CHECK_MESSAGE(message.find(one.first) != std::string::npos, message);
  }
  auto options = private_star();
  options.rounds.patience = 2;
  options.privacy.public_test_set = true;
  CHECK(rejection_of(options) == "accepted");
}
