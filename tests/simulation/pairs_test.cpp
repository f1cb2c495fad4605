// All pairs of features against the compatibility table.
//
// STARLING_PAIRS=median,async runs only the cases that have all the named features.

#include <cmath>
#include <cstdlib>

#include "tests/simulation/pair_runs.hpp"

namespace pairs {
namespace {

/// A topology and one or two features.
using pair_case = std::vector<const feature*>;

std::string name_of(const pair_case& one) {
  std::string name;
  for (const feature* f : one) name.append(name.empty() ? "" : ",").append(f->name);
  return name;
}

std::optional<settings> settings_of(const pair_case& one, const feature* switched_off = nullptr) {
  std::vector<std::string_view> lists;
  for (const feature* f : one) {
    lists.push_back(f->needs);
    if (f != switched_off) lists.push_back(f->settings);
  }
  return merged(lists);
}

bool selected(const pair_case& one) {
  const char* filter = std::getenv("STARLING_PAIRS");
  return std::ranges::all_of(split(filter != nullptr ? filter : "", ","), [&](const auto& name) {
    return std::ranges::any_of(one, [&](const feature* f) { return f->name == name; });
  });
}

/// Runs without checkpoints, many of which are the baseline of several cases.
const outcome& baseline(const settings& all) {
  static std::map<settings, outcome> known;
  const auto found = known.find(all);
  return found != known.end() ? found->second
                              : known.emplace(all, run_settings(all, false)).first->second;
}

/// Whether a message is that of a row of the table, with both sides and a remedy.
bool from_the_table(const std::string& message) {
  const auto other = message.find(" does not work with ");
  return other != std::string::npos && message.find("; ", other) != std::string::npos;
}

std::string check_metrics(const outcome& run) {
  const auto& r = run.result;
  if (!r.succeeded())
    return "it ends with " + std::string(to_string(r.stopped_by)) + ": " + r.detail;
  if (!std::isfinite(r.loss)) return "no loss is reported";
  const bool has_accuracy = !std::holds_alternative<objective::function>(run.options.objective);
  if (has_accuracy && !std::isfinite(r.accuracy)) return "no accuracy is reported";
  return {};
}

/// The feature changes the result exactly where the table does not warn of it.
std::string check_effect(const pair_case& one, const feature& f, const outcome& run) {
  const auto with = *settings_of(one);
  auto without = *settings_of(one, &f);
  if (without == with) return {};  // the other feature needs it
  const auto own = *merged({f.settings});
  const bool warned = std::ranges::any_of(
      own, [&](const auto& setting) { return run.without_effect.contains(setting.first); });
  const outcome& other = baseline(without);
  if (other.what != outcome::kind::ran) return {};  // the other feature cannot do without it
  const bool same = fingerprint(run.result, f.changes) == fingerprint(other.result, f.changes);
  if (same == warned) return {};
  if (!same) return std::string(f.name) + " has an effect, although the table warns of none";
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

std::string check_resuming(const outcome& run) {
  std::vector<std::uint64_t> due;
  for (auto r = checkpoint_every; r <= run.result.rounds; r += checkpoint_every) due.push_back(r);
  std::vector<std::uint64_t> written;
  for (const auto& one : run.checkpoints) written.push_back(one.round.value);
  if (!std::ranges::includes(written, due)) return "a checkpoint that was due is missing";
  if (written.empty()) return "it ends before its first checkpoint";
  const auto rest = resumed(run, run.checkpoints.front());
  const bool same = rest.succeeded() && rest.rounds == run.result.rounds &&
                    final_models(rest) == final_models(run.result);
  return same ? "" : "the resumed run ends with other bits";
}

void check_case(const pair_case& one) {
  const auto all = settings_of(one);
  if (!all || !selected(one)) return;
  const auto report = [&](const std::string& fault) {
    CHECK_MESSAGE(fault.empty(), name_of(one), ": ", fault, " |", as_flags(*all));
    return fault.empty();
  };
  const outcome run = run_settings(*all, true);
  if (run.what == outcome::kind::foreign_key) return;
  if (run.what == outcome::kind::rejected) {
    report(from_the_table(run.rejection) ? "" : "not in the table: " + run.rejection);
    return;
  }
  if (!report(check_metrics(run))) return;
  for (std::size_t i = 1; i < one.size(); ++i) report(check_effect(one, *one[i], run));
  report(check_resuming(run));
}

/// Every second pair of features in one topology: two halves that can run side by side.
void check_pairs_in(const feature& topology, std::size_t half) {
  for (std::size_t a = half; a < features.size(); a += 2) {
    for (std::size_t b = a + 1; b < features.size(); ++b) {
      check_case({&topology, &features[a], &features[b]});
    }
  }
}

}  // namespace

TEST_CASE("pairs: every feature in every topology") {
  for (const auto& topology : topologies) {
    check_case({&topology});
    for (const auto& f : features) check_case({&topology, &f});
  }
}

TEST_CASE("pairs: two features in a star, first half") {
  check_pairs_in(topologies[0], 0);
}

TEST_CASE("pairs: two features in a star, second half") {
  check_pairs_in(topologies[0], 1);
}

TEST_CASE("pairs: two features in a mesh, first half") {
  check_pairs_in(topologies[1], 0);
}

TEST_CASE("pairs: two features in a mesh, second half") {
  check_pairs_in(topologies[1], 1);
}

}  // namespace pairs
