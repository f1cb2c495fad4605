#include "actors/privacy/privacy_account_driver.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <span>
#include <utility>

#include "messages/security/stream/fresh_key_driver.hpp"
#include "messages/text/hexadecimal.hpp"
#include "messages/types/blake3.hpp"
#include "optimizers/core/data/typed_number.hpp"
#include "optimizers/privacy/accounting/accountant.hpp"
#include "optimizers/privacy/accounting/calibration.hpp"
#include "optimizers/privacy/ledger/ledger_text.hpp"
#include "optimizers/privacy/noise/discrete_gaussian.hpp"

namespace starling::actors {

namespace {

using optimizers::composed_steps;
using optimizers::gaussian_steps;
using optimizers::steps_beyond;

constexpr std::uint64_t row_count_purpose = ~std::uint64_t{0};

optimizers::ledger_unit ledger_unit_of(const privacy_options& options) {
  return options.protects_members() ? optimizers::ledger_unit::member
                                    : optimizers::ledger_unit::example;
}

std::string ways_to_continue(const optimizers::privacy_ledger& ledger,
                             const std::string& location) {
  if (location.empty()) return {};
  const auto raise = "`starling privacy ledger " + location + " --limit E --delta D`";
  if (ledger.limit) return "\nhint: the data's owner can raise the limit with " + raise;
  return "\nhint: allow a larger total with " + raise +
         ", which gives this run all its rounds, or raise privacy.epsilon; for trials whose "
         "results stay with you, set privacy.danger_seeded_noise; for data "
         "about other people, name another file in privacy.ledger";
}

invalid_swarm no_room_in(const optimizers::privacy_ledger& ledger,
                         const optimizers::privacy_budget& budget, const std::string& location) {
  const auto limit = optimizers::rounded_text(budget.epsilon, 4) +
                     (ledger.limit ? ", the ledger's own limit" : "");
  if (ledger.entries.empty()) {
    return invalid_swarm("privacy.epsilon",
                         "the next round would spend more than epsilon " + limit +
                             ": raise the budget or privacy.noise_multiplier",
                         {run_cause::budget_spent});
  }
  const double spent = optimizers::epsilon_spent(ledger.entries, budget.delta);
  return invalid_swarm(
      "privacy.epsilon",
      "earlier runs on these data have spent epsilon " + optimizers::rounded_text(spent, 4) +
          " of " + limit + ", which leaves no room for a round" +
          (location.empty() ? "" : " (ledger: " + location + ")") +
          "; the budget covers all runs together" + ways_to_continue(ledger, location),
      {run_cause::budget_spent});
}

std::string returning_run_label(const swarm_options& options) {
  if (!options.hosts.needs_majority()) return {};
  const auto text = options.name + '\n' + std::to_string(options.seed) + ' ' +
                    std::to_string(options.rounds.max) + ' ' +
                    optimizers::exact_text(options.privacy.epsilon);
  return messages::to_hex(messages::blake3(std::as_bytes(std::span(text)))).substr(0, 16);
}

using step_list = std::vector<gaussian_steps>;

}  // namespace

privacy_account::privacy_account(const swarm_options& options, std::shared_ptr<ledger_store> ledger,
                                 std::uint64_t rounds_before, const earlier_privacy& earlier)
    : options_(options.privacy),
      seed_(options.seed),
      rounds_max_(options.rounds.max),
      planned_(plan_noise(options, earlier.rounds_per_node)),
      ledger_(std::move(ledger)),
      run_label_(returning_run_label(options)),
      omits_start_(earlier.omits_start) {
  const auto before = ledger_->read();
  if (!before) throw invalid_swarm("privacy.ledger", before.error().message);
  if (!before->entries.empty() && before->unit != ledger_unit_of(options_)) {
    throw invalid_swarm("privacy.unit", "the ledger " + ledger_->location() +
                                            " counts in the other unit, and the two do not add up");
  }
  const optimizers::privacy_budget asked{options_.epsilon, options_.delta};
  budget_ = before->limit.value_or(asked);
  held_ = held_before_ = before->entries;
  const bool partial = planned_.rounds < rounds_max_;
  const auto worked = partial ? rounds_before * planned_.rounds / rounds_max_ : rounds_before;
  const auto resumed = earlier.resumed.value_or(
      rounds_before > 0 ? step_list{planned_.row_count, steps_of_rounds(worked)} : step_list());
  due_ = composed_steps({planned_.row_count}, steps_beyond(resumed, before->entries));
  spent_before_ = composed_steps(before->entries, due_);
  inherited_ =
      rounds_before > 0 ? earlier.inherited : steps_beyond(earlier.inherited, before->entries);

  const auto wanted = planned_.rounds - std::min(planned_.rounds, worked);
  auto rounds = rounds_within(budget_, wanted, spent_before_);
  if (rounds == 0 && wanted > 0) {
    no_room_ = no_room_in(*before, budget_, ledger_->location());
    if (run_label_.empty() || !ledger_->is_unfinished(run_label_)) require_room();
    refusal_ = {optimizers::ledger_error::kind::over_budget, no_room_->what()};
    spent_before_ = composed_steps(before->entries, steps_beyond(resumed, before->entries));
  } else if (before->limit) {
    const auto of_run = composed_steps({planned_.row_count}, {steps_of_rounds(worked)});
    run_ledger_.emplace(optimizers::privacy_ledger{ledger_unit_of(options_), {}, of_run});
    rounds = rounds_within(asked, rounds, of_run);
    if (rounds == 0 && wanted > 0) throw no_room_in({}, asked, {});
    if (before->entries.empty() && asked.delta == budget_.delta)
      budget_.epsilon = std::min(budget_.epsilon, asked.epsilon);
  }
  // Steps that earlier rounds left unused add no rounds: the other hosts end as first planned.
  if (const auto end = rounds_before > 0 && !partial ? common_last_round() : 0; end > rounds_before)
    rounds = std::min(rounds, end - rounds_before);
  const auto covered = partial ? rounds * rounds_max_ / planned_.rounds : rounds;
  own_last_round_ = rounds == wanted ? rounds_max_ : std::min(rounds_max_, rounds_before + covered);
  last_round_ = own_last_round_;
  steps_covered_ = steps_of_rounds(rounds).steps;
  curve_.emplace(steps_of_rounds(rounds), budget_.delta, composed_steps(spent_before_, inherited_));
}

optimizers::ledger_unit privacy_account::unit() const {
  return ledger_unit_of(options_);
}

gaussian_steps privacy_account::steps_of_rounds(std::uint64_t rounds) const {
  return {planned_.round.noise, planned_.round.sample_rate, planned_.round.steps * rounds};
}

std::uint64_t privacy_account::rounds_within(const optimizers::privacy_budget& budget,
                                             std::uint64_t wanted, const step_list& earlier) const {
  return optimizers::steps_within_budget(budget, steps_of_rounds(wanted), earlier) /
         std::max<std::uint64_t>(planned_.round.steps, 1);
}

std::uint64_t privacy_account::common_last_round() const {
  if (options_.noise_multiplier == 0) return rounds_max_;
  return rounds_within({options_.epsilon, options_.delta}, rounds_max_,
                       composed_steps({planned_.row_count}, {}));
}

void privacy_account::follow_swarm() {
  follows_swarm_ = true;
  last_round_ = std::max(common_last_round(), own_last_round_);
}

void privacy_account::require_room() const {
  if (no_room_ && !follows_swarm_) throw invalid_swarm(*no_room_);
}

void privacy_account::end_run() {
  const std::scoped_lock lock(mutex_);
  if (follows_swarm_ && !run_label_.empty()) ledger_->set_unfinished(run_label_, false);
}

optimizers::privacy_ledger privacy_account::planned_history(std::uint64_t rounds) const {
  return {ledger_unit_of(options_),
          {},
          composed_steps(inherited_,
                         {planned_.row_count, steps_of_rounds(std::min(rounds, planned_.rounds))})};
}

std::string privacy_account::history_text(step_list entries, std::uint64_t steps) const {
  entries.push_back({planned_.round.noise, planned_.round.sample_rate, steps});
  return optimizers::ledger_to_text(
      {ledger_unit_of(options_), {}, optimizers::merge_steps(entries)});
}

void privacy_account::save_into(std::map<std::string, std::string>& notes) const {
  const std::scoped_lock lock(mutex_);
  notes["privacy_spent"] = history_text(spent_before_, charged_);
  if (!inherited_.empty()) notes["privacy_history"] = history_text(inherited_, 0);
  if (omits_start_) notes["privacy_omits_start"] = "true";
}

bool privacy_account::record(const gaussian_steps& steps) {
  const auto charged =
      ledger_->charge({steps, {options_.epsilon, options_.delta}, ledger_unit_of(options_)});
  if (!charged) refusal_ = charged.error();
  if (charged) held_ = charged->entries;
  return static_cast<bool>(charged);
}

bool privacy_account::charge(messages::node_id member, std::uint64_t steps) {
  const std::scoped_lock lock(mutex_);
  const std::uint64_t total = steps_[member] + steps;
  if (total > charged_) {
    if (refusal_ || closed_) return false;
    const gaussian_steps more{planned_.round.noise, planned_.round.sample_rate, total - charged_};
    if (run_ledger_) {
      const auto within =
          run_ledger_->charge({more, {options_.epsilon, options_.delta}, ledger_unit_of(options_)});
      if (!within) {
        refusal_ = within.error();
        return false;
      }
    }
    for (; !due_.empty(); due_.pop_back()) {
      if (!record(due_.back())) return false;
    }
    if (!record(more)) return false;
    if (charged_ == 0 && follows_swarm_ && !run_label_.empty())
      ledger_->set_unfinished(run_label_, true);
    charged_ = total;
    renew_spending();
  }
  steps_[member] = total;
  return true;
}

void privacy_account::close() {
  const std::scoped_lock lock(mutex_);
  closed_ = true;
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
          .public_test_set = options_.public_test_set,
          .history = history_text(composed_steps(spent_before_, inherited_), steps),
          .omits_start = omits_start_};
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
