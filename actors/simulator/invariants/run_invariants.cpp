#include "actors/simulator/invariants/run_invariants.hpp"

#include <algorithm>
#include <set>

#include "actors/simulator/invariants/history_recorder.hpp"
#include "actors/simulator/invariants/model_invariants.hpp"
#include "actors/simulator/invariants/privacy_invariants.hpp"
#include "actors/simulator/invariants/round_invariants.hpp"

namespace starling::actors {

namespace {

std::string ending_of(const run_history& history) {
  if (history.results.empty()) return "no result";
  const auto& result = history.results.front();
  return std::string(to_string(result.stopped_by)) + " after round " +
         std::to_string(result.rounds) + " with model " + result.model_hash;
}

}  // namespace

void check_ending(const run_history& history, invariant_checks& checks) {
  checks.check(invariant::termination, history.ended, [&] {
    const auto round = history.rounds.empty() ? 0 : history.rounds.back().report.round;
    return "the run does not end; the last round that closed is " + std::to_string(round);
  });
  checks.check(invariant::no_crash, history.exceptions.empty(),
               [&] { return history.exceptions.front(); });
  // No scenario crashes a node more often than its supervisor allows.
  for (const auto& result : history.results) {
    checks.check(invariant::no_crash, result.stopped_by != stop_reason::node_failed,
                 [&] { return result.detail; });
  }
}

void check_envelopes(const run_history& history, invariant_checks& checks) {
  std::set<std::uint64_t> accepted;
  for (const auto& envelope : history.envelopes) {
    const bool replayed = accepted.contains(envelope.number) || !envelope.same_connection;
    if (envelope.accepted) accepted.insert(envelope.number);
    if (!replayed) continue;
    checks.check(invariant::no_replay, !envelope.accepted, [&] {
      return "envelope " + std::to_string(envelope.number) + " was accepted " +
             (envelope.same_connection ? "twice" : "on a later connection");
    });
  }
}

void check_repeated(const run_history& first, const run_history& again, invariant_checks& checks) {
  checks.check(invariant::determinism, trace_of(first) == trace_of(again),
               [] { return std::string("a second run has another trace"); });
}

void check_resumed(const run_history& whole, const run_history& resumed, invariant_checks& checks) {
  check_ending(resumed, checks);
  check_epsilon(resumed, checks);
  // Steps that are repeated are charged again, so the budget may end the resumed run earlier.
  const auto spent = [](const run_result& r) {
    return r.stopped_by == stop_reason::privacy_budget;
  };
  if (std::ranges::any_of(resumed.results, spent)) return;
  checks.check(invariant::resume_is_exact, ending_of(whole) == ending_of(resumed), [&] {
    return "the resumed run ends with " + ending_of(resumed) + ", the uninterrupted one with " +
           ending_of(whole);
  });
}

void check_failure(const run_history& whole, const run_history& failed, const std::string& fault,
                   invariant_checks& checks) {
  const bool has_thrown = failed.results.empty() && !failed.exceptions.empty();
  const bool has_warned = !failed.results.empty() && ending_of(failed) == ending_of(whole) &&
                          failed.results[0].warnings.size() > whole.results[0].warnings.size();
  checks.check(invariant::failure_is_reported, has_thrown || has_warned,
               [&] { return fault + ", and the run ends with " + ending_of(failed); });
}

void check_history(const run_history& history, invariant_checks& checks) {
  check_ending(history, checks);
  check_rounds(history, checks);
  check_envelopes(history, checks);
  check_finite_models(history, checks);
  check_agreement(history, checks);
  check_unmasking(history, checks);
  check_epsilon(history, checks);
  check_spent_once(history, checks);
}

}  // namespace starling::actors
