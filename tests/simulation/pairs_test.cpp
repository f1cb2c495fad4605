// All pairs of features against the compatibility table.
//
// STARLING_PAIRS=median,async runs only the cases that have all the named features.

#include <cmath>

#include "deploy/config/defaults.hpp"
#include "deploy/config/key.hpp"
#include "optimizers/search/shared/journal_bytes.hpp"
#include "tests/simulation/pair_parameters.hpp"
#include "tests/simulation/pair_runs.hpp"

using namespace pair_matrix;

namespace {

/// Runs without checkpoints; most are needed by several cases.
const outcome& baseline(const settings& all) {
  static std::map<settings, outcome> known;
  const auto found = known.find(all);
  return found != known.end() ? found->second
                              : known.emplace(all, run_settings(all, false)).first->second;
}

std::string check_metrics(const outcome& run) {
  const auto& r = run.result;
  if (!r.succeeded())
    return "it ends with " + std::string(to_string(r.stopped_by)) + ": " + r.detail;
  // With shards, the round fails at a silent node itself, for nobody has a result to give it.
  const bool has_shards = run.options.exchange.shards == shard_mode::on;
  const auto failed = [&](const round_report& round) {
    return round.failed > (has_shards ? round.silent : 0);
  };
  // A quorum does not wait for the trusted node; a round without it fails, and is reported so.
  const bool may_fail = run.options.aggregation.trusted && run.options.rounds.quorum < 1;
  if (!may_fail && std::ranges::any_of(r.per_round, failed)) return "the rule fails in some rounds";
  if (!std::isfinite(r.loss)) return "no loss is reported";
  const bool has_accuracy = !std::holds_alternative<objective::function>(run.options.objective);
  if (has_accuracy && !std::isfinite(r.accuracy)) return "no accuracy is reported";
  const bool external =
      run.own.external_clients || std::holds_alternative<strategy::process>(run.options.strategy);
  if (external && !(r.metrics.contains("distance") && r.metrics.contains("train_speed"))) {
    return "the members' own metrics are missing";
  }
  return {};
}

bool warns_of(const outcome& run, const feature& f) {
  return std::ranges::any_of(*merge_settings({f.settings}), [&](const auto& setting) {
    return run.without_effect.contains(setting.first);
  });
}

/// The feature changes the result exactly where the table does not warn of it.
std::string check_effect(const pair_case& one, const feature& f) {
  const auto with = *settings_of(one);
  auto without = *settings_of(one, &f);
  const outcome& run = baseline(with);
  const outcome& other = baseline(without);
  if (other.what != outcome::kind::ran) return {};  // the other feature cannot do without it
  if (deploy::to_yaml(run.options) == deploy::to_yaml(other.options)) return {};  // or implies it
  const bool warned = warns_of(run, f);
  const auto respect = warned ? effect::model : f.changes;  // a useless setting may cost bytes
  const bool same = fingerprint(run.result, respect) == fingerprint(other.result, respect);
  if (same == warned) return {};
  if (!same) return std::string(f.name) + " has an effect, although the table warns of none";
  // A loss that has not changed before the run stops is as good in one direction as in the other.
  const auto is_final = [&](const round_report& r) {
    return std::isnan(r.loss) || r.loss == run.result.per_round.back().loss;
  };
  if (f.name == "monitor" && std::ranges::all_of(run.result.per_round, is_final)) return {};
  if (f.name == "flush" && run.result.rounds < run.options.rounds.max) return {};  // not reached
  // Two runs of a few rounds can agree by chance, as where a rule never picks the node concerned.
  for (const char* seed : {"1", "2", "3"}) {
    auto again = with;
    again["swarm.seed"] = without["swarm.seed"] = seed;
    if (fingerprint(baseline(again).result, f.changes) !=
        fingerprint(baseline(without).result, f.changes)) {
      return {};
    }
  }
  return std::string(f.name) + " has no effect, and the table does not say why";
}

/// Checkpoints change nothing, none is missing, and a run resumed from the first ends the same.
std::string check_resuming(const settings& all) {
  const outcome run = run_settings(all, true);
  if (run.what != outcome::kind::ran) return "with checkpoints it is rejected: " + run.rejection;
  if (final_models(run.result) != final_models(baseline(all).result)) {
    return "checkpoints change the model";
  }
  std::vector<std::uint64_t> due;
  for (auto r = checkpoint_every; r <= run.result.rounds; r += checkpoint_every) due.push_back(r);
  std::vector<std::uint64_t> written;
  for (const auto& one : run.checkpoints) written.push_back(one.round.value);
  if (!std::ranges::includes(written, due)) return "a checkpoint that was due is missing";
  if (written.empty()) return "it ends before its first checkpoint";
  if (!run.options.radio.agents.empty()) return {};  // firmware keeps its state to itself
  const auto rest = resumed(run, run.checkpoints.front());
  // Which calls end first, and which of them a liar gets, is not part of a search's journal.
  const bool follows_timing = rest.search && (run.options.rounds.mode == round_mode::asynchronous ||
                                              run.options.adversaries.count > 0);
  const auto keeps_journal = [&] {
    const auto& saved = run.checkpoints.front().memories.front();
    const auto bytes = optimizers::journal_bytes(rest.search->journal);
    return bytes.size() >= saved.size() && std::equal(saved.begin(), saved.end(), bytes.begin());
  };
  const bool same =
      rest.succeeded() && rest.rounds == run.result.rounds &&
      (follows_timing ? keeps_journal() : final_models(rest) == final_models(run.result)) &&
      rest.metrics == run.result.metrics;
  return same ? "" : "the resumed run ends with other bits";
}

/// Each rule there combines three updates, and two do not withstand a Byzantine one.
bool cannot_spare_a_node(const pair_case& one) {
  return name_of(one) == "ring,silent" || name_of(one) == "hierarchy,silent";
}

void check_case(const pair_case& one) {
  const auto all = settings_of(one);
  if (!all || !selected(one)) return;
  const auto report = [&](const std::string& fault) {
    CHECK_MESSAGE(fault.empty(), name_of(one), ": ", fault, " |", as_flags(*all));
    return fault.empty();
  };
  const outcome& run = baseline(*all);
  if (run.what == outcome::kind::invalid)
    report("rejected, but not by the table: " + run.rejection);
  if (run.what != outcome::kind::ran) return;
  if (cannot_spare_a_node(one)) {
    CHECK_MESSAGE(run.result.stopped_by == stop_reason::quorum_lost, name_of(one));
    return;
  }
  if (!report(check_metrics(run))) return;
  for (std::size_t i = 1; i < one.size(); ++i) report(check_effect(one, *one[i]));
  report(check_resuming(*all));
}

/// Every second pair of features in one topology: two halves that can run side by side.
void check_pairs_in(const feature& topology, std::size_t half) {
  for (std::size_t a = half; a < features.size(); a += 2) {
    for (std::size_t b = a + 1; b < features.size(); ++b) {
      check_case({&topology, &features[a], &features[b]});
    }
  }
}

/// Shortens each step by more than the one before, so a lost state shows.
struct damping final : actors::round_stage {
  float factor = 1;
  void process(messages::round_number, std::span<const float> start,
               std::span<float> update) override {
    factor *= 0.9F;
    for (std::size_t i = 0; i < update.size(); ++i)
      update[i] = start[i] + factor * (update[i] - start[i]);
  }
  void exchange(optimizers::state& saved) override { saved.exchange(factor); }
};

void check_round_stage(const pair_case& one) {
  const auto all = settings_of(one);
  if (!all || baseline(*all).what != outcome::kind::ran) return;
  INFO(name_of(one));
  outcome run = baseline(*all);
  run.options.checkpoint.every = checkpoint_every;
  run.own.stages = {[](messages::node_id) { return std::make_unique<damping>(); }};
  try {
    run.result = run_plan(actors::prepare(run.options, run.own).run, run.checkpoints);
  } catch (const invalid_swarm& e) {
    CHECK(std::string(e.what()).find("round stage") != std::string::npos);
    return;
  }
  REQUIRE(run.result.succeeded());
  CHECK(final_models(run.result) != final_models(baseline(*all).result));
  if (!run.options.radio.agents.empty() || run.checkpoints.empty()) return;
  CHECK(final_models(resumed(run, run.checkpoints.front())) == final_models(run.result));
}

}  // namespace

TEST_CASE("pairs: a round stage works with every feature, also across a checkpoint") {
  for (const auto& topology : std::span(topologies).first(2)) {
    for (const auto& f : features) check_round_stage({&topology, &f});
  }
}

TEST_CASE("pairs: every feature in every topology") {
  for (const auto& topology : topologies) {
    check_case({&topology});
    for (const auto& f : features) check_case({&topology, &f});
  }
}

TEST_CASE("pairs: the defaults reject no feature, in one process or between hosts") {
  const auto rejection = [](swarm_options options, const actors::plug_ins& own, default_set set) {
    options = deploy::with_defaults(std::move(options), set);
    try {
      actors::plan_swarm(options, own, {});
    } catch (const invalid_swarm& error) {
      return std::string(error.what());
    }
    return std::string();
  };
  for (const auto& topology : topologies) {
    for (const auto& f : features) {
      const auto settings = settings_of({&topology, &f});
      if (!settings) continue;
      auto options = options_of(*settings);
      if (!options) continue;
      INFO(name_of({&topology, &f}));
      const auto own = plug_ins_of(*options, *settings);
      for (const std::size_t hosts : {0U, 2U, 40U}) {
        options->nodes = std::max(options->nodes, hosts);
        auto& list = options->hosts.list;
        list.clear();
        for (std::size_t i = 0; i < hosts; ++i)
          list.push_back({"h" + std::to_string(i), "", i == 0 ? options->nodes - hosts + 1 : 1});
        CHECK(rejection(*options, own, default_set::current) ==
              rejection(*options, own, default_set::stored));
      }
    }
  }
}

TEST_CASE("pairs: two features in a star, first half" * doctest::test_suite("slow")) {
  check_pairs_in(topologies[0], 0);
}

TEST_CASE("pairs: two features in a star, second half" * doctest::test_suite("slow")) {
  check_pairs_in(topologies[0], 1);
}

TEST_CASE("pairs: two features in a mesh, first half" * doctest::test_suite("slow")) {
  check_pairs_in(topologies[1], 0);
}

TEST_CASE("pairs: two features in a mesh, second half" * doctest::test_suite("slow")) {
  check_pairs_in(topologies[1], 1);
}

TEST_CASE("pairs: a parameter takes effect with what it tunes, and is never ignored in silence") {
  for (const auto& group : all_parameters) {
    const bool has_topology = group.needs.find("topology.kind") != std::string_view::npos;
    const feature place{"parameters", has_topology ? "" : topologies[1].settings};
    for (const auto& setting : split_at(group.each, "; ")) {
      const feature tuned{setting, setting, group.needs, group.changes};
      if (!selected({&place, &tuned})) continue;
      const outcome& run = baseline(*settings_of({&place, &tuned}));
      CHECK_MESSAGE(run.what == outcome::kind::ran, setting, ": ", run.rejection);
      CHECK_MESSAGE(!warns_of(run, tuned), setting);
      CHECK(check_effect({&place, &tuned}, tuned) == "");
      const feature astray{setting, setting, "", effect::report};
      if (group.needs.empty()) continue;
      for (const auto& topology : {topologies[0], topologies[1]}) {
        const pair_case one{&topology, &astray};
        if (baseline(*settings_of(one)).what != outcome::kind::ran) continue;
        CHECK_MESSAGE(check_effect(one, astray) == "", name_of(one));
      }
    }
  }
}

TEST_CASE("pairs: every key of the swarm file has an entry") {
  std::set<std::string> listed;
  const auto add = [&](std::string_view list) {
    for (const auto& one : split_at(list, "; ")) listed.insert(one.substr(0, one.find('=')));
  };
  for (const auto* list : {&topologies, &features}) {
    for (const auto& f : *list) {
      add(f.settings);
      add(f.needs);
    }
  }
  for (const auto& group : all_parameters) {
    add(group.each);
    add(group.needs);
  }
  for (const auto& group : keys_not_tried) {
    for (const auto& key : split_at(group.keys, " ")) {
      CHECK_MESSAGE(listed.insert(key).second, key, " is tried after all");
    }
  }
  for (const auto& key : deploy::library_keys()) {
    CHECK_MESSAGE(listed.erase(key.path) == 1, key.path,
                  " needs an entry in pair_features.hpp or pair_parameters.hpp");
  }
  listed.erase("clients");
  for (const auto& key : listed) FAIL_CHECK(key, " is no key");
}
