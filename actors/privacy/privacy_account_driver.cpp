#include "actors/privacy/privacy_account_driver.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <span>
#include <utility>

#include "actors/plan/plug_ins.hpp"
#include "messages/security/stream/fresh_key_driver.hpp"
#include "messages/types/blake3.hpp"
#include "optimizers/datasets/table/typed_number.hpp"
#include "optimizers/privacy/accounting/accountant.hpp"
#include "optimizers/privacy/accounting/calibration.hpp"
#include "optimizers/privacy/noise/discrete_gaussian.hpp"

namespace starling::actors {

namespace {

using optimizers::gaussian_steps;

constexpr std::uint64_t row_count_purpose = ~std::uint64_t{0};

optimizers::ledger_unit ledger_unit_of(const privacy_options& options) {
  return options.protects_members() ? optimizers::ledger_unit::member
                                    : optimizers::ledger_unit::example;
}

[[noreturn]] void throw_no_room(const optimizers::privacy_ledger& ledger,
                                const optimizers::privacy_budget& budget,
                                const std::string& location) {
  const auto limit = optimizers::rounded_text(budget.epsilon, 4) +
                     (ledger.limit ? ", the ledger's own limit" : "");
  if (ledger.entries.empty()) {
    throw invalid_swarm("privacy.epsilon", "the next round would spend more than epsilon " + limit +
                                               ": raise the budget or privacy.noise_multiplier");
  }
  const double spent = optimizers::epsilon_spent(ledger.entries, budget.delta);
  throw invalid_swarm("privacy.epsilon",
                      "earlier runs on these data have spent epsilon " +
                          optimizers::rounded_text(spent, 4) + " of " + limit +
                          ", which leaves no room for a round" +
                          (location.empty() ? "" : " (ledger: " + location + ")") +
                          "; the budget covers all runs together");
}

}  // namespace

privacy_account::privacy_account(const swarm_options& options, std::shared_ptr<ledger_store> ledger,
                                 std::uint64_t rounds_before)
    : options_(options.privacy),
      seed_(options.seed),
      rounds_max_(options.rounds.max),
      planned_(plan_noise(options)),
      ledger_(std::move(ledger)) {
  const auto before = ledger_->read();
  if (!before) throw invalid_swarm("privacy.ledger", before.error().message);
  if (!before->entries.empty() && before->unit != ledger_unit_of(options_)) {
    throw invalid_swarm("privacy.unit", "the ledger " + ledger_->location() +
                                            " counts in the other unit, and the two do not add up");
  }
  budget_ = before->limit.value_or(optimizers::privacy_budget{options_.epsilon, options_.delta});
  const auto after_rounds = [this](std::uint64_t rounds) {
    return gaussian_steps{planned_.round.noise, planned_.round.sample_rate,
                          planned_.round.steps * rounds};
  };
  due_ = {planned_.row_count};
  if (before->entries.empty() && rounds_before > 0) {
    due_.insert(due_.end(), {planned_.row_count, after_rounds(rounds_before)});
  }
  due_ = optimizers::merge_steps(due_);
  auto earlier = before->entries;
  earlier.insert(earlier.end(), due_.begin(), due_.end());
  const auto wanted = after_rounds(rounds_max_ - std::min(rounds_max_, rounds_before));
  const auto rounds = optimizers::steps_within_budget(budget_, wanted, earlier) /
                      std::max<std::uint64_t>(planned_.round.steps, 1);
  if (rounds == 0 && wanted.steps > 0) throw_no_room(*before, budget_, ledger_->location());
  last_round_ = std::min(rounds_max_, rounds_before + rounds);
  steps_covered_ = after_rounds(rounds).steps;
  curve_.emplace(after_rounds(rounds), budget_.delta, optimizers::merge_steps(earlier));
}

bool privacy_account::record(const gaussian_steps& steps) {
  const auto charged =
      ledger_->charge({steps, {options_.epsilon, options_.delta}, ledger_unit_of(options_)});
  if (!charged) refusal_ = charged.error();
  return static_cast<bool>(charged);
}

bool privacy_account::charge(messages::node_id member, std::uint64_t steps) {
  const std::scoped_lock lock(mutex_);
  const std::uint64_t total = steps_[member] + steps;
  if (total > charged_) {
    if (refusal_) return false;
    for (; !due_.empty(); due_.pop_back()) {
      if (!record(due_.back())) return false;
    }
    if (!record({planned_.round.noise, planned_.round.sample_rate, total - charged_})) return false;
    charged_ = total;
  }
  steps_[member] = total;
  return true;
}

messages::stream_key privacy_account::key_for(messages::node_id member,
                                              std::uint64_t purpose) const {
  if (!options_.danger_seeded_noise) return messages::fresh_stream_key();
  const std::array<std::uint64_t, 3> words{seed_, member.value, purpose};
  messages::stream_key key;
  std::ranges::copy(messages::blake3(std::as_bytes(std::span(words))), key.mutate().begin());
  return key;
}

std::uint64_t privacy_account::public_rows(messages::node_id node, std::uint64_t rows) {
  if (planned_.row_count.steps == 0) return options_.rows;
  const std::scoped_lock lock(mutex_);
  auto& count = row_counts_[node];
  if (count > 0) return count;
  // One row is a whole number of units, rounded down, so the noise is at least the planned one.
  constexpr auto width = optimizers::noise_width::wide;
  const double deviation = planned_.row_count.noise;
  const auto units = static_cast<std::int64_t>(optimizers::nominal_deviation(width) / deviation);
  messages::key_stream stream(key_for(node, row_count_purpose));
  std::array<std::int32_t, 1> noise{};
  optimizers::sample_discrete_gaussian(stream, noise, width);
  const std::int64_t noisy = (static_cast<std::int64_t>(rows) * units + noise[0]) / units;
  // Gradients are divided by it, so it must not come near zero.
  count = static_cast<std::uint64_t>(std::max(noisy, static_cast<std::int64_t>(deviation)));
  return count;
}

privacy_summary privacy_account::summary_after(std::uint64_t steps) {
  return {.epsilon = curve_->after(steps),
          .delta = budget_.delta,
          .budget = budget_.epsilon,
          .unit = options_.protects_members() ? "member" : "row",
          .noise_multiplier = planned_.round.noise,
          .sample_rate = planned_.round.sample_rate,
          .clip = options_.clip,
          .steps = steps,
          .shared_noise = options_.shared_noise,
          .seeded = options_.danger_seeded_noise,
          .public_test_set = options_.public_test_set};
}

double privacy_account::epsilon() {
  const std::scoped_lock lock(mutex_);
  return curve_->after(charged_);
}

privacy_summary privacy_account::summary() {
  const std::scoped_lock lock(mutex_);
  return summary_after(charged_);
}

privacy_summary privacy_account::forecast() {
  const std::scoped_lock lock(mutex_);
  return summary_after(steps_covered_);
}

std::optional<optimizers::ledger_error> privacy_account::refusal() const {
  const std::scoped_lock lock(mutex_);
  return refusal_;
}

}  // namespace starling::actors
