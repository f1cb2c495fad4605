#include <algorithm>
#include <memory>
#include <span>
#include <string>
#include <utility>

#include <doctest/doctest.h>

#include "actors/core/identity/agreement_message.hpp"
#include "actors/core/reports/host_presence.hpp"
#include "actors/core/round/resting.hpp"
#include "actors/simulator/invariants/run_invariants.hpp"
#include "actors/simulator/scenario_promises.hpp"
#include "optimizers/core/federated/wrapping_strategy.hpp"
#include "tests/simulation/written_scenario.hpp"

using namespace starling;
using namespace std::chrono_literals;
using actors::invariant;

namespace {

using fault_kind = actors::host_fault::kind;

/// One node on each host, rounds of a second, and the defaults between hosts.
actors::scenario healing_swarm(const std::string& topology, const std::string& settings,
                               std::size_t hosts = 5, std::uint64_t rounds = 24) {
  auto drawn = written_scenario(
      "topology.kind=" + topology + "; swarm.nodes=" + std::to_string(hosts) +
          "; rounds.max=" + std::to_string(rounds) + (settings.empty() ? "" : "; " + settings),
      std::vector<std::size_t>(hosts, 1));
  drawn.topology = topology == "hierarchical" ? "hierarchy" : topology;
  auto& o = drawn.options;
  o.faults.work = 1s;
  o.hosts.agree_on_model = true;
  o.hosts.continue_with = host_rule::majority;
  o.hosts.return_within = 2min;
  o.checkpoint = {.path = "simulated.checkpoint", .automatic = true};
  if (topology == "hierarchical") {
    o.hosts.list[0].role = host_role::coordinator;
    o.hosts.list[1].role = o.hosts.list[3].role = host_role::aggregator;
  }
  return drawn;
}

/// Checks all invariants, and that so many hosts sign one record. Returns their results.
std::vector<run_result> healed_results(const actors::scenario& drawn, std::size_t hosts) {
  const auto history = actors::run_scenario(drawn);
  actors::invariant_checks checks;
  actors::check_history(history, checks);
  actors::check_promises(history, actors::promises_of(drawn), checks);
  for (const auto& one : checks.violations) FAIL_CHECK(one.detail);
  auto results = history.results;
  std::erase_if(results, [](const run_result& one) { return !one.succeeded(); });
  REQUIRE(results.size() == hosts);
  for (const auto& one : results) {
    CHECK(one.rounds == drawn.options.rounds.max);
    CHECK(one.agreed.value().record == results.front().agreed.value().record);
    CHECK(one.agreed.value().signatures.size() == hosts);
  }
  return results;
}

std::vector<std::uint64_t> counts_of(const run_result& result) {
  std::vector<std::uint64_t> counts;
  for (const auto& site : result.agreed.value().record.sites) counts.push_back(site.rounds);
  return counts;
}

bool has_warning_about(const run_result& result, const std::string& text) {
  return std::ranges::any_of(
      result.warnings, [&](const auto& warning) { return warning.find(text) != warning.npos; });
}

void remove_healing(actors::plan& run) {
  run.presence = std::make_shared<actors::host_presence>(run.home->hosts());
  run.presence->may_heal = false;
}

void fails_without(invariant which, actors::scenario drawn, void (*remove)(actors::scenario&)) {
  INFO(std::string(to_string(which)));
  const auto guarded = actors::simulate_scenario(drawn);
  for (const auto& one : guarded.checks.violations) FAIL_CHECK(one.detail);
  CHECK(guarded.checks.count(which) > 0);
  remove(drawn);
  CHECK(actors::simulate_scenario(drawn).checks.violated(which));
}

constexpr const char* private_rows =
    "privacy.epsilon=8; privacy.sample_rate=0.3; privacy.danger_seeded_noise=true";

/// All hosts are killed in round 7 of 10, and keep only their ledgers, which cover three more.
actors::scenario overdrawn_swarm(const std::string& topology, const std::string& settings = "") {
  auto drawn = healing_swarm(topology, private_rows + settings, 4, 10);
  for (std::size_t host = 0; host < 4; ++host)
    drawn.host_faults.push_back({fault_kind::restart, host, 6500ms, 1s});
  return drawn;
}

/// Claims an example also where it has not trained.
class boasting_strategy final : public optimizers::wrapping_strategy<> {
 public:
  using wrapping_strategy::wrapping_strategy;
  optimizers::proposal propose(messages::round_number round) override {
    auto proposed = inner_->propose(round);
    proposed.samples = {1};
    proposed.score = 0;
    return proposed;
  }
};

void claim_examples(actors::plan& run) {
  run.strategies = [make = std::move(run.strategies)](messages::node_id node) {
    return std::make_unique<boasting_strategy>(make(node));
  };
}

}  // namespace

TEST_CASE("life cycle: each invariant fails without its guard") {
  fails_without(invariant::trained_rounds, overdrawn_swarm("mesh"),
                [](actors::scenario& drawn) { drawn.tamper = claim_examples; });

  auto star = healing_swarm("star", "", 3, 8);
  star.host_faults = {{fault_kind::restart, 0, 4500ms, 1s}};
  fails_without(invariant::state_is_kept, star,
                [](actors::scenario& drawn) { drawn.tamper = remove_healing; });

  auto outage = healing_swarm("ring", "", 3, 8);
  outage.options.checkpoint.interval = 2s;
  for (std::size_t host = 0; host < 3; ++host)
    outage.host_faults.push_back({fault_kind::resume, host, 6500ms, 1s});
  fails_without(invariant::work_is_saved, outage, [](actors::scenario& drawn) {
    drawn.tamper = [](actors::plan& run) { run.options.checkpoint.interval = 1h; };
  });

  fails_without(
      invariant::one_model, healing_swarm("ring", private_rows, 4, 3), [](actors::scenario& drawn) {
        drawn.tamper = [](actors::plan& run) { run.options.hosts.agree_on_model = false; };
      });
}

TEST_CASE("privacy: a host that returns without its ledger signs all that it has spent") {
  for (const char* topology : {"mesh", "star", "ring"}) {
    CAPTURE(topology);
    auto drawn = healing_swarm(topology, private_rows, 4);
    drawn.host_faults.push_back({fault_kind::restart, 2, 14500ms, 1s});
    drawn.loses_ledger = true;
    for (const auto& result : healed_results(drawn, 4)) CHECK(result.succeeded());
  }
  // A root without its state has the rounds repeated, and so could spend its budget again.
  auto drawn = healing_swarm("star", private_rows, 4);
  drawn.host_faults.push_back({fault_kind::restart, 0, 14500ms, 1s});
  drawn.loses_ledger = true;
  drawn.options.hosts.continue_with = host_rule::quorum;
  fails_without(invariant::spent_once, drawn, [](actors::scenario& unguarded) {
    unguarded.tamper = [](actors::plan& run) {
      auto terms = *run.agreement;
      terms.in_federation = true;
      run.agreement = std::make_shared<const actors::agreement_terms>(std::move(terms));
    };
  });
}

TEST_CASE("life cycle: the record has only the rounds that a private site has trained") {
  for (const auto& drawn : {overdrawn_swarm("mesh"), overdrawn_swarm("star"),
                            overdrawn_swarm("ring", "; exchange.fragments=2"),
                            overdrawn_swarm("star", "; secure_aggregation.enabled=true")}) {
    CAPTURE(drawn.topology);
    CAPTURE(drawn.options.secure_aggregation.enabled);
    for (const auto& result : healed_results(drawn, 4)) {
      CHECK(counts_of(result) == std::vector<std::uint64_t>{3, 3, 3, 3});
      CHECK(result.stopped_by == stop_reason::privacy_budget);
      CHECK((result.agreed && result.agreed->record.stopped_by ==
                                  static_cast<std::uint8_t>(stop_reason::privacy_budget)));
    }
  }
}

TEST_CASE("life cycle: a site whose budget is spent keeps its weight in the mean") {
  const auto drawn = overdrawn_swarm("star", "; privacy.rows=30");
  std::size_t rested = 0;
  for (const auto& event : actors::run_scenario(drawn).events) {
    const auto* out = std::get_if<actors::run_history::sent>(&event.what);
    const auto* update =
        out == nullptr ? nullptr : std::get_if<messages::model_update>(&out->message.what);
    if (update == nullptr) continue;
    CHECK(update->samples.value == 30);
    if (!actors::is_trained(drawn.options, update->samples, update->score.value())) ++rested;
  }
  CHECK(rested > 0);
}

TEST_CASE("life cycle: an asynchronous run warns of a site that has missed many rounds") {
  auto drawn = healing_swarm("mesh", "rounds.mode=asynchronous", 3, 24);
  CHECK_FALSE(has_warning_about(healed_results(drawn, 3).front(), "fewer sites"));
  drawn.host_faults = {{fault_kind::restart, 2, 2500ms, 7s}};
  CHECK(has_warning_about(healed_results(drawn, 3).front(), "fewer sites: c ("));
}

TEST_CASE("healing: each invariant fails without its guard") {
  const auto without_healing = [](actors::scenario& drawn) { drawn.tamper = remove_healing; };
  auto ring = healing_swarm("ring", "aggregation.byzantine=1", 5, 10);
  ring.host_faults = {{fault_kind::kill, 3, 2500ms}};
  fails_without(invariant::progress, ring, without_healing);

  auto mesh = healing_swarm("mesh", "aggregation.byzantine=1", 3, 14);
  mesh.host_faults = {{fault_kind::restart, 1, 8500ms, 1s}, {fault_kind::restart, 2, 8500ms, 1s}};
  fails_without(invariant::no_lost_training, mesh, without_healing);

  auto slow = healing_swarm("mesh", "rounds.quorum=0.6", 5, 12);
  slow.options.faults.slow = 1;
  slow.options.faults.slow_factor = 3;
  fails_without(invariant::true_counts, slow, without_healing);

  auto star = healing_swarm("star", "", 3, 10);
  star.host_faults = {{fault_kind::stop, 0, 2500ms, 2s}};
  fails_without(invariant::gentle_stop, star,
                [](actors::scenario& drawn) { drawn.stops_are_final = true; });
}

TEST_CASE("healing: a ring closes around two lost hosts, and a defended one around one") {
  auto ring = healing_swarm("ring", "", 5, 10);
  ring.host_faults = {{fault_kind::kill, 1, 3500ms}, {fault_kind::kill, 3, 3500ms}};
  const auto results = healed_results(ring, 3);
  CHECK(counts_of(results.front()) == std::vector<std::uint64_t>{10, 3, 10, 3, 10});
  for (const auto& one : results) CHECK(one.per_round.back().accepted == 3);

  auto defended = healing_swarm("ring",
                                "aggregation.byzantine=1; adversaries.nodes=[4]; "
                                "adversaries.scale=1e6",
                                6, 16);
  defended.host_faults = {{fault_kind::restart, 3, 3500ms, 3s}};
  for (const auto& one : healed_results(defended, 6)) {
    if (one.host != "e") CHECK(one.loss < 3);
  }
}

TEST_CASE("healing: the root takes over a lost aggregator, and gives it back") {
  auto drawn = healing_swarm("hierarchical", "", 5, 10);
  drawn.host_faults = {{fault_kind::kill, 3, 3500ms}};
  CHECK(counts_of(healed_results(drawn, 4).front()) ==
        std::vector<std::uint64_t>{10, 10, 10, 3, 10});

  drawn = healing_swarm("hierarchical", "", 5, 24);
  drawn.options.hosts.silence_max = 2s;
  drawn.host_faults = {{fault_kind::stop, 3, 3500ms, 1s}};
  const auto counts = counts_of(healed_results(drawn, 5).front());
  CHECK(counts[4] == 24);
  CHECK(counts[3] >= 21);
}

TEST_CASE("healing: a root that restarts has given back the aggregators that it had taken") {
  for (const auto how : {fault_kind::stop, fault_kind::resume, fault_kind::restart}) {
    auto drawn = healing_swarm("hierarchical", "", 5, 16);
    drawn.host_faults = {{fault_kind::stop, 3, 3500ms, 1s}, {how, 0, 7500ms, 2s}};
    CHECK(counts_of(healed_results(drawn, 5).front())[4] == 16);
  }
}

TEST_CASE("healing: the only host of a defended mesh that has not restarted keeps its count") {
  auto drawn = healing_swarm("mesh", "aggregation.byzantine=1", 3, 14);
  drawn.host_faults = {{fault_kind::restart, 1, 8500ms, 1s}, {fault_kind::restart, 2, 8500ms, 1s}};
  CHECK(counts_of(healed_results(drawn, 3).front()) == std::vector<std::uint64_t>(3, 14));
}

TEST_CASE("healing: a mesh keeps one model when a host fetches the server's moments") {
  auto drawn = healing_swarm("mesh", "server.kind=nesterov", 5, 14);
  drawn.host_faults = {{fault_kind::restart, 3, 4500ms, 2s}};
  const auto results = healed_results(drawn, 5);
  for (const auto& one : results)
    CHECK(one.per_round.back().loss == results[0].per_round.back().loss);
}

TEST_CASE("healing: rounds are repeated if too few hosts hold the state, and the result says so") {
  auto drawn = healing_swarm("gossip", "aggregation.byzantine=1", 5, 14);
  const auto undisturbed = healed_results(drawn, 5).front().swarm_model.value().loss;
  for (const std::size_t host : {2U, 3U, 4U})
    drawn.host_faults.push_back({fault_kind::restart, host, 8500ms, 1s});
  const auto results = healed_results(drawn, 5);
  CHECK(std::ranges::count_if(
            results, [](const auto& one) { return has_warning_about(one, "were repeated"); }) == 3);
  CHECK(results.front().swarm_model.value().loss < 1.02 * undisturbed);
}

TEST_CASE("healing: a root without its disk continues from the nodes' model, with their counts") {
  auto drawn = healing_swarm("star", "", 5, 12);
  drawn.host_faults = {{fault_kind::restart, 0, 6500ms, 2s}};
  const auto history = actors::run_scenario(drawn);
  CHECK(std::ranges::count_if(history.rounds, [](const auto& one) {
          return one.host == 0 && one.report.accepted > 0;
        }) == 12);
  CHECK(counts_of(healed_results(drawn, 5).front()) == std::vector<std::uint64_t>(5, 12));
}

TEST_CASE("healing: a new machine for a root with a backup continues from the nodes' model") {
  auto drawn = healing_swarm("star", "", 5, 12);
  drawn.options.hosts.backup_roots = {"b"};
  drawn.host_faults = {{fault_kind::replace, 0, 6500ms, 50ms}};
  const auto counts = counts_of(healed_results(drawn, 5).front());
  CHECK(counts[4] == 12);
}

TEST_CASE("healing: hosts that are too few wait, and continue when a majority is back") {
  for (const std::string topology : {"gossip", "mesh", "star"}) {
    CAPTURE(topology);
    auto drawn = healing_swarm(topology, "", 5, 12);
    drawn.host_faults = {{fault_kind::kill, 4, 2500ms},
                         {fault_kind::kill, 3, 3500ms},
                         {fault_kind::restart, 2, 4500ms, 90s}};
    CHECK(healed_results(drawn, 3).front().agreed.value().record.sites[0].rounds == 12);
  }
}

TEST_CASE("healing: a host that has moved is reached at its new address") {
  auto drawn = healing_swarm("ring", "", 5, 14);
  drawn.host_faults = {{fault_kind::move, 2, 2500ms, 1s}};
  CHECK(counts_of(healed_results(drawn, 5).front())[2] >= 10);
}

TEST_CASE("healing: every machine is replaced during one run") {
  for (const std::string topology : {"gossip", "ring", "hierarchical"}) {
    CAPTURE(topology);
    auto drawn =
        healing_swarm(topology, topology == "gossip" ? "aggregation.byzantine=1" : "", 5, 40);
    const auto undisturbed = healed_results(drawn, 5).front().swarm_model.value().loss;
    for (int host = 0; host < 5; ++host) {
      drawn.host_faults.push_back(
          {fault_kind::replace, static_cast<std::size_t>(host), 2500ms + host * 8s, 1s});
    }
    const auto result = healed_results(drawn, 5).front();
    CHECK(result.swarm_model.value().loss < 1.05 * undisturbed);
    for (const auto count : counts_of(result)) CHECK(count >= 33);
  }
}

TEST_CASE("healing: hosts are added and removed during a run") {
  for (const std::string topology : {"gossip", "star"}) {
    CAPTURE(topology);
    auto drawn = healing_swarm(topology, "", 5, 16);
    drawn.host_faults = {{fault_kind::add, 0, 4500ms, 1s}};
    const auto counts = counts_of(healed_results(drawn, 6).front());
    CHECK(counts.at(0) >= 15);
    CHECK(counts.at(5) >= 7);
    drawn.host_faults = {{fault_kind::remove, 4, 4500ms, 1s}};
    CHECK(counts_of(healed_results(drawn, 4).front()).size() == 4);
  }
}

TEST_CASE("healing: with sparse links a swarm survives a restart, and a minority waits") {
  for (const std::string topology : {"gossip", "ring"}) {
    CAPTURE(topology);
    auto drawn =
        healing_swarm(topology, topology == "gossip" ? "topology.neighbours=10" : "", 18, 12);
    drawn.options.hosts.sparse = true;
    drawn.host_faults = {{fault_kind::restart, 7, 1500ms, 1s}, {fault_kind::kill, 8, 3500ms}};
    const auto counts = counts_of(healed_results(drawn, 17).front());
    CHECK(counts[0] == 12);
    CHECK(counts[8] == 3);
  }
  auto drawn = healing_swarm("ring", "", 18, 12);
  drawn.options.hosts.sparse = true;
  drawn.options.hosts.return_within = 10s;
  for (std::size_t host = 0; host < 9; ++host)
    drawn.host_faults.push_back({fault_kind::kill, host, 2500ms});
  const auto results = actors::run_scenario(drawn).results;
  CHECK(std::ranges::count(results, stop_reason::hosts_gone, &run_result::stopped_by) == 9);
}

TEST_CASE("healing: a slow site that no other host uses is not counted, and a warning says so") {
  auto drawn = healing_swarm("mesh", "rounds.quorum=0.6", 5, 12);
  drawn.options.faults.slow = 1;
  drawn.options.faults.slow_factor = 3;
  const auto result = healed_results(drawn, 5).front();
  CHECK(counts_of(result)[0] == 0);
  CHECK(has_warning_about(result, "has used any update of: a"));
}

TEST_CASE("healing: a slow branch that its parent does without is not counted") {
  for (const std::size_t layers : {2U, 3U}) {
    CAPTURE(layers);
    const std::size_t hosts = layers == 2 ? 9 : 8;
    auto drawn = healing_swarm("hierarchical",
                               "rounds.quorum=0.5; topology.layers=" + std::to_string(layers) +
                                   "; topology.branching=" + (layers == 2 ? "3" : "2"),
                               hosts, 8);
    drawn.options.faults.slow = layers == 2 ? 3 : 2;
    drawn.options.faults.slow_factor = 3;
    const auto counts = counts_of(healed_results(drawn, hosts).front());
    CHECK(counts[0] + counts[1] == 0);
    CHECK(std::ranges::max(counts) == 8);
  }
}

TEST_CASE("healing: a site in two branches counts only if the branch of its update was used") {
  // Host b has node 2 in the slow branch, and node 3, which sends nothing, in one that is used.
  auto drawn = written_scenario(
      "topology.kind=hierarchical; topology.layers=2; topology.branching=3; swarm.nodes=9; "
      "rounds.max=8; rounds.quorum=0.6; faults.absences=[{node: 3, from: 1, until: 9}]",
      {2, 2, 2, 3});
  auto& o = drawn.options;
  o.faults.work = 1s;
  o.faults.slow = 3;
  o.faults.slow_factor = 3;
  for (const bool is_apart : {false, true}) {
    CAPTURE(is_apart);
    if (is_apart) o.hosts.list[3].role = host_role::aggregator;
    CHECK(counts_of(healed_results(drawn, 4).front()) == std::vector<std::uint64_t>{0, 0, 8, 8});
  }
}

TEST_CASE("healing: one lying node of a host's two does not choose a mesh's agreed model") {
  for (std::uint64_t rounds = 2; rounds < 8; ++rounds) {  // the hashes' order differs
    auto drawn = written_scenario(
        "topology.kind=mesh; aggregation.byzantine=1; adversaries.nodes=[0]; "
        "adversaries.claims=[model]; adversaries.scale=1e6; rounds.max=" +
            std::to_string(rounds),
        {2, 2, 3});
    for (const auto& result : healed_results(drawn, 3))
      CHECK(std::ranges::max(result.model.values()) < 100);
  }
}

TEST_CASE("healing: a host without a model takes another's only as far as nodes vouch for it") {
  // Node 0 is absent at the end, so its host has no model. Guests do not vouch.
  const auto result_of_a = [](std::size_t nodes_of_b) {
    auto drawn =
        written_scenario("topology.kind=mesh; aggregation.byzantine=1; rounds.max=4; swarm.nodes=" +
                             std::to_string(nodes_of_b + 3) +
                             "; faults.absences=[{node: 0, from: 2, until: 5}]; rounds.quorum=0.7",
                         {1, nodes_of_b, 2});
    drawn.options.hosts.list[2] = {"c", "", 2, "invited by a"};
    const auto results = actors::run_scenario(drawn).results;
    const auto found = std::ranges::find(results, "a", &run_result::host);
    REQUIRE(found != results.end());
    return *found;
  };
  const auto rejected = result_of_a(2);
  CHECK(rejected.stopped_by == stop_reason::no_agreement);
  CHECK(rejected.detail.ends_with("hosts with 3 nodes, and has them from 2"));
  for (const std::size_t nodes : {3U, 5U}) {
    const auto taken = result_of_a(nodes);
    CHECK(taken.succeeded());
    CHECK_FALSE(has_warning_about(taken, "has taken the final model"));
  }
}

TEST_CASE("healing: guests and observers do not raise the number of reports that a host needs") {
  // The hosts' models differ. Of all seven nodes, f would be 3 for a rule without one, and 2 for
  // the ratio: the sites could never give 2 f + 1 reports.
  const std::string mesh = "topology.kind=mesh; rounds.max=4; swarm.nodes=7; ";
  const auto without_f = written_scenario(
      mesh + "aggregation.rule=centered_clipping; rounds.quorum=0.6; faults.slow=1",
      {1, 1, 1, 1, 3});
  const auto with_ratio = written_scenario(
      mesh + "aggregation.rule=median; aggregation.byzantine_ratio=0.34; rounds.quorum=0.7; " +
          "faults.absences=[{node: 0, from: 2, until: 5}]",
      {1, 2, 4});
  std::vector swarms{without_f, with_ratio, without_f};
  swarms[0].options.hosts.list.back() = {"e", "", 3, "invited by a"};
  swarms[1].options.hosts.list.back() = {"c", "", 4, "invited by a"};
  swarms[2].options.hosts.list.back().role = host_role::observer;
  for (std::size_t i = 0; i < swarms.size(); ++i) {
    CAPTURE(i);
    const auto results = actors::run_scenario(swarms[i]).results;
    for (const auto& one : results) CHECK_MESSAGE(one.succeeded(), one.detail);
    CHECK(std::ranges::any_of(results, [](const auto& one) {
      return has_warning_about(one, "has taken the final model");
    }));
  }
}

TEST_CASE("healing: a host warns if it takes the model of a host that one node may corrupt") {
  // The model with the smaller hash is tried, and which that is depends on the BLAS kernel.
  std::size_t taken = 0;
  for (int seed = 1; seed <= 16 && taken == 0; ++seed) {
    const auto drawn = written_scenario(
        "topology.kind=mesh; aggregation.byzantine=1; rounds.max=4; swarm.nodes=4; "
        "adversaries.nodes=[0]; adversaries.claims=[model]; swarm.seed=" +
            std::to_string(seed),
        {2, 2});
    const auto results = actors::run_scenario(drawn).results;
    if (!std::ranges::all_of(results, &run_result::succeeded)) continue;  // b has rejected a's
    ++taken;
    CHECK(std::ranges::count_if(results, [](const auto& one) {
            return has_warning_about(one, "has taken the final model");
          }) == 1);
  }
  CHECK(taken == 1);
}

TEST_CASE("healing: without an honest witness, a host takes only a model near its own") {
  std::size_t rejected = 0;
  std::size_t told = 0;
  std::size_t warned = 0;
  for (const std::string seed : {"1", "2", "3", "4", "5", "6"}) {
    CAPTURE(seed);
    const auto results_with = [&](const std::string& settings) {
      std::string all = "topology.kind=mesh; aggregation.byzantine=1; rounds.max=4; swarm.nodes=4";
      all.append("; swarm.seed=").append(seed).append("; ").append(settings);
      return actors::run_scenario(written_scenario(all, {2, 2})).results;
    };
    for (const auto& one : results_with("adversaries.nodes=[0]; adversaries.claims=[model]")) {
      if (has_warning_about(one, "not signed this result, and their logs say why: b")) ++told;
      if (one.host != "b") continue;
      CHECK(std::ranges::max(one.model.values()) < 100);
      if (one.detail.find("it is too far from this host's own") != std::string::npos) ++rejected;
    }
    for (const auto& one : results_with("rounds.quorum=0.75; faults.work=20ms; faults.slow=1")) {
      CHECK_MESSAGE(one.succeeded(), one.detail);
      if (has_warning_about(one, "has taken the final model")) ++warned;
    }
  }
  CHECK(rejected > 0);
  CHECK(told == rejected);
  CHECK(warned > 0);
}

TEST_CASE("healing: up to f hosts cannot prevent the agreed model by omitting its key") {
  auto drawn = healing_swarm("gossip", "aggregation.byzantine=1", 5, 4);
  drawn.tamper = [](actors::plan& run) {
    run.options.hosts.agree_on_model = run.home->here() != 4;
  };
  const auto results = actors::run_scenario(drawn).results;
  CHECK(std::ranges::count_if(results, [](const auto& one) {
          return one.succeeded() && one.swarm_model.has_value();
        }) == 4);
}

TEST_CASE("healing: a ratio of Byzantine nodes does not count guests for the agreed model") {
  auto drawn = healing_swarm(
      "gossip", "topology.fanout=6; aggregation.rule=median; aggregation.byzantine_ratio=0.34", 7,
      3);
  for (auto& seat : std::span(drawn.options.hosts.list).last(3))
    seat = {seat.name, "", 1, "invited by a"};
  const auto results = actors::run_scenario(drawn).results;
  CHECK(std::ranges::count_if(results, [](const auto& one) {
          return one.host <= "d" && one.succeeded() && one.swarm_model.has_value();
        }) == 4);
}

TEST_CASE("healing: a host counts every round while one of its nodes is absent") {
  for (const std::string seed : {"1", "2", "3", "4"}) {
    CAPTURE(seed);
    auto drawn = written_scenario(
        "topology.kind=gossip; topology.fanout=4; swarm.nodes=6; rounds.max=10; "
        "aggregation.rule=median; aggregation.byzantine=1; "
        "faults.absences=[{node: 2, from: 3, until: 100}]; swarm.seed=" +
            seed,
        {2, 2, 2});
    drawn.options.hosts.agree_on_model = true;
    const auto results = actors::run_scenario(drawn).results;
    REQUIRE(results.size() == 3);
    for (const auto& one : results) {
      CHECK(one.succeeded());
      CHECK(one.rounds == 10);
      CHECK(has_warning_about(one, "the models of 5 of 6 nodes"));
    }
  }
}
