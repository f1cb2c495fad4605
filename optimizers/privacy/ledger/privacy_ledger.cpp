#include "optimizers/privacy/ledger/privacy_ledger.hpp"

#include <algorithm>
#include <utility>

#include "messages/text/number_format.hpp"
#include "optimizers/privacy/accounting/accountant.hpp"

namespace starling::optimizers {
namespace {

std::vector<gaussian_steps> entries_with(std::vector<gaussian_steps> entries,
                                         const gaussian_steps& more) {
  entries.push_back(more);
  return merge_steps(entries);
}

/// Returns what is wrong with a charge at any budget, or nothing.
std::string charge_problem(const privacy_ledger& ledger, const ledger_charge& charge) {
  if (auto problem = steps_problem(charge.steps); !problem.empty()) return problem;
  if (auto problem = budget_problem(charge.budget); !problem.empty()) return problem;
  if (!ledger.entries.empty() && ledger.unit != charge.unit) {
    return "the ledger counts privacy for each " + std::string(name_of(ledger.unit)) +
           ", and this run for each " + std::string(name_of(charge.unit)) +
           "; the two cannot be added";
  }
  const auto entries = entries_with(ledger.entries, charge.steps);
  if (entries.size() > ledger_entries_max) {
    return "the ledger already has " + messages::grouped(ledger_entries_max) +
           " different pairs of noise and sample rate, which is the maximum";
  }
  for (const auto& entry : entries) {
    if (auto problem = steps_problem(entry); !problem.empty()) return problem;
  }
  return {};
}

std::string over_budget_message(const privacy_ledger& ledger, const ledger_charge& charge) {
  const auto limit = ledger.limit.value_or(charge.budget);
  const double spent = epsilon_spent(ledger.entries, limit.delta);
  return "epsilon " + messages::fixed(spent, 4) + " is spent, and " +
         messages::grouped(charge.steps.steps) +
         (charge.steps.steps == 1 ? " more step" : " more steps") + " would exceed " +
         (ledger.limit ? "the ledger's limit" : "the budget") + " of " + exact_text(limit.epsilon) +
         " at delta " + exact_text(limit.delta);
}

}  // namespace

std::vector<gaussian_steps> composed_steps(std::vector<gaussian_steps> first,
                                           const std::vector<gaussian_steps>& second) {
  first.insert(first.end(), second.begin(), second.end());
  return merge_steps(first);
}

std::vector<gaussian_steps> steps_beyond(std::vector<gaussian_steps> history,
                                         const std::vector<gaussian_steps>& held) {
  for (auto& entry : history) {
    for (const auto& other : held) {
      if (entry.noise != other.noise || entry.sample_rate != other.sample_rate) continue;
      entry.steps -= std::min(entry.steps, other.steps);
    }
  }
  return merge_steps(history);
}

std::string_view name_of(ledger_unit unit) {
  return unit == ledger_unit::example ? "example" : "member";
}

messages::result<privacy_ledger, ledger_error> ledger_guard::charge(privacy_ledger ledger,
                                                                    const ledger_charge& charge) {
  if (auto problem = charge_problem(ledger, charge); !problem.empty()) {
    return messages::failure{ledger_error{ledger_error::kind::invalid, std::move(problem)}};
  }
  if (charge.steps.steps == 0) return ledger;
  auto entries = entries_with(ledger.entries, charge.steps);
  if (!charge.is_past && !is_within(ledger.limit.value_or(charge.budget), entries, charge.steps)) {
    return messages::failure{
        ledger_error{ledger_error::kind::over_budget, over_budget_message(ledger, charge)}};
  }
  ledger.unit = charge.unit;
  ledger.entries = std::move(entries);
  return ledger;
}

bool ledger_guard::is_within(const privacy_budget& limit,
                             const std::vector<gaussian_steps>& entries,
                             const gaussian_steps& growing) {
  const auto is_covered = [](const gaussian_steps& entry, const gaussian_steps& approved) {
    return entry.noise == approved.noise && entry.sample_rate == approved.sample_rate &&
           entry.steps <= approved.steps;
  };
  if (limit == approved_limit_ &&
      std::equal(entries.begin(), entries.end(), approved_.begin(), approved_.end(), is_covered)) {
    return true;
  }
  gaussian_steps ahead = growing;
  for (const auto& entry : entries) {
    if (is_covered(growing, entry)) ahead.steps = entry.steps;
  }
  // Tries twice the steps so far, then ever fewer, and last the entries themselves.
  for (;; ahead.steps /= 4) {
    auto candidate = entries_with(entries, ahead);
    if (epsilon_spent(candidate, limit.delta) <= limit.epsilon) {
      approved_limit_ = limit;
      approved_ = std::move(candidate);
      return true;
    }
    if (ahead.steps == 0) return false;
  }
}

}  // namespace starling::optimizers
