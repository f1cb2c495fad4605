#include "optimizers/search/shared/shared_search.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "messages/assertion.hpp"
#include "messages/text/printable.hpp"

namespace starling::optimizers {

using messages::evaluation_result;
using messages::evaluation_status;

namespace {

constexpr unsigned attempts_per_point = 2;  ///< A failure may be chance.
constexpr std::uint64_t first_failures_max = 30;
constexpr std::uint64_t later_failures_max = 100;
/// After so many generations that only repeat points a new population begins, and after so many of
/// those the points are taken to be used up.
constexpr std::uint64_t idle_generations_max = 30;
constexpr std::uint64_t idle_populations_max = 100;
/// The last calls of a budget are kept for checking the best claim.
constexpr std::uint64_t reserved_calls = 4;

std::string_view key_of_point(const messages::tensor& point) {
  return {reinterpret_cast<const char*>(point.bytes().data()), point.bytes().size()};
}

std::string fault_of_outputs(std::span<const messages::real> outputs, std::size_t constraints) {
  if (outputs.size() != 1 + constraints) {
    return "the objective has given " + std::to_string(outputs.size()) +
           (outputs.size() == 1 ? " number" : " numbers") + " (accepted: the value and " +
           std::to_string(constraints) + " for objective.constraints)";
  }
  if (std::ranges::any_of(outputs, [](auto x) { return std::isnan(x.value()); }))
    return "the objective has given NaN";
  return outputs.front().value() == -worst_value ? "the objective has given -inf" : "";
}

evaluation_result checked_result(evaluation_result result, std::size_t constraints) {
  if (result.status == evaluation_status::ok) {
    result.error = fault_of_outputs(result.outputs, constraints);
    if (!result.error.empty()) result.status = evaluation_status::failed;
  }
  if (result.status != evaluation_status::ok) {
    result.outputs.clear();
    result.error = messages::printable(result.error.substr(0, messages::evaluation_error_max));
  }
  const double seconds = result.seconds.value();
  result.seconds = std::isfinite(seconds) ? std::max(seconds, 0.0) : 0.0;
  return result;
}

}  // namespace

shared_search::shared_search(search_terms terms, const journal& earlier)
    : terms_(std::move(terms)), box_(terms_.variables, terms_.policy) {
  begin_population(terms_.start);
  ask_generation();
  is_replaying_ = true;
  for (const auto& entry : earlier) replay(entry);
  is_replaying_ = false;
  if (has_diverged_) begin_after(earlier);
  replayed_ = earlier.size();
  failures_in_a_row_ = 0;  // the cause may have been removed
}

/// The values stay known, and a new population begins at the best one.
void shared_search::begin_after(const journal& earlier) {
  for (const auto& entry : pending_) known_.erase(key_of_point(entry.second.point));
  pending_.clear();
  queue_.clear();
  for (const auto& entry : earlier) last_number_ = std::max(last_number_, entry->number);
  rounds_ = earlier.back()->round;
  begin_population(summary_.best ? summary_.best->point.doubles() : std::span<const double>());
  ask_generation();
}

void shared_search::begin_population(std::span<const double> start) {
  start_.assign(start.begin(), start.end());
  start_in_box_ = start.empty() ? start_ : box_.to_unit(start);
  population_task task;
  task.seed = populations_ == 0 ? terms_.seed
                                : messages::substream(terms_.seed, "population", populations_);
  task.particles = terms_.particles;
  if (!start.empty()) task.start = messages::tensor(std::span<const double>(start_in_box_));
  source_.emplace(terms_.population, std::move(task), box_.space(), terms_.is_asynchronous);
  ++populations_;
  for (auto& entry : pending_) entry.second.slots.clear();
}

void shared_search::replay(const std::shared_ptr<const journal_entry>& entry) {
  while (!has_diverged_ && asked_ < entry->asked && ask_once()) {
  }
  if (entry->checks != 0) {
    claims_.judge(journal_, entry->checks, entry->result);
  } else if (const auto found = pending_.find(entry->number);
             found == pending_.end() || !(found->second.point == entry->point)) {
    has_diverged_ = true;
  }
  add(entry);
}

bool shared_search::ask_once() {
  if (is_used_up()) return false;
  const auto next = source_->ask();
  if (!next) return false;
  ++asked_;
  auto point = messages::tensor::uninitialised(box_.variables(), messages::precision::float64);
  if (!start_.empty() && std::ranges::equal(next->point, start_in_box_)) {
    std::ranges::copy(std::exchange(start_, {}), point.mutate_doubles().begin());  // unrounded
  } else {
    box_.to_point(next->point, point.mutate_doubles());
  }
  auto& known = known_.try_emplace(key_of_point(point), known_point{point}).first->second;
  if (known.rank) {
    tell(next->slot, *known.rank);
    return true;
  }
  if (known.pending == 0) {
    known.pending = ++last_number_;
    pending_.emplace(known.pending, pending_point{known.point});
    queue_.insert(known.pending);
    idle_generations_ = 0;
  }
  pending_.at(known.pending).slots.push_back(next->slot);
  return true;
}

void shared_search::ask_generation() {
  while (!terms_.is_asynchronous && ask_once()) {
  }
}

void shared_search::tell(std::size_t slot, double rank) {
  if (!source_->tell(slot, rank)) return;
  if (!std::exchange(has_new_value_, false)) {
    if (++idle_generations_ % idle_generations_max == 0) begin_population({});
  } else if (++generations_ == terms_.generations_per_round) {
    end_round();
  }
}

void shared_search::end_round() {
  generations_ = 0;
  if (ending_ && !is_replaying_) return;
  ++rounds_;
  const double best = summary_.best ? rank_of(*summary_.best) : worst_value;
  if (best < patience_rank_ - terms_.min_delta) {
    patience_rank_ = best;
    rounds_in_vain_ = 0;
  } else if (summary_.best) {
    ++rounds_in_vain_;
  }
  ending_.reset();
  if (terms_.patience > 0 && rounds_in_vain_ >= terms_.patience) ending_ = search_end::patience;
  if (rounds_ >= terms_.rounds_max) ending_ = search_end::rounds;
  if (summary_.best && is_feasible(*summary_.best) && best <= terms_.target)
    ending_ = search_end::target;
  if (!is_replaying_) claims_.check_best(journal_);
}

std::uint64_t shared_search::calls_left() const {
  return terms_.budget - std::min<std::uint64_t>(terms_.budget, journal_.size() + running_);
}

bool shared_search::is_used_up() const {
  return idle_generations_ >= idle_generations_max * idle_populations_max;
}

/// The objective works for the others, and never for those who must confirm their values.
bool shared_search::cannot_check() const {
  constexpr std::uint64_t calls_min = 8;
  return terms_.checks_best && trusted_.values == 0 && trusted_.failures >= calls_min &&
         untrusted_.values >= std::max(calls_min, 3 * untrusted_.failures);
}

bool shared_search::has_too_many_failures() const {
  return failures_in_a_row_ >=
         (summary_.failed == summary_.entries ? first_failures_max : later_failures_max);
}

search_task shared_search::hand_out(std::uint64_t number, bool is_trusted) {
  auto& one = pending_.at(number);
  queue_.erase(number);
  if (one.holders++ == 0) ++running_;
  one.is_with_untrusted = one.is_with_untrusted || !is_trusted;
  return {number, one.point};
}

std::optional<search_task> shared_search::take(bool is_trusted) {
  if (calls_left() == 0 || has_too_many_failures() || cannot_check()) return std::nullopt;
  const bool is_near_end = terms_.checks_best && calls_left() <= reserved_calls;

  if (is_near_end || ending_ || is_used_up()) claims_.check_best(journal_);
  if (const auto position =
          is_trusted ? claims_.take_check(is_near_end || ending_) : std::nullopt) {
    const auto& claimed = *journal_[*position - 1];
    const auto number = claimed.number;
    pending_.emplace(number, pending_point{.point = claimed.point, .checks = *position});
    return hand_out(number, true);
  }
  const auto may_bring_claim = [](const auto& one) { return one.second.is_with_untrusted; };
  if (is_near_end &&
      (!is_trusted || claims_.has_claims() || std::ranges::any_of(pending_, may_bring_claim)))
    return std::nullopt;
  while (!ending_ && queue_.empty() && ask_once()) {
  }
  if (ending_ || queue_.empty()) return std::nullopt;
  return hand_out(*queue_.begin(), is_trusted);
}

bool shared_search::adopt(std::uint64_t number, std::span<const double> point, bool only_if_free) {
  constexpr std::uint64_t ahead_max = 4096;
  // Points that were handed out after the last entry are asked for again in the same order.
  while (terms_.is_asynchronous && journal_.size() == replayed_ && last_number_ < number &&
         number - last_number_ <= ahead_max && ask_once()) {
  }
  const auto found = pending_.find(number);
  if (found == pending_.end() || found->second.checks != 0 ||
      !std::ranges::equal(found->second.point.doubles(), point))
    return false;
  const bool is_free = found->second.holders == 0;
  if (is_free ? calls_left() == 0 : only_if_free) return false;
  hand_out(number, false);
  return true;
}

void shared_search::give_back(std::uint64_t number) {
  const auto found = pending_.find(number);
  if (found == pending_.end() || found->second.holders == 0 || --found->second.holders > 0) return;
  --running_;
  found->second.is_with_untrusted = false;
  if (found->second.checks == 0) {
    queue_.insert(number);
  } else {
    claims_.give_back(found->second.checks);
    pending_.erase(found);
  }
}

void shared_search::record(std::uint64_t number, evaluation_result result,
                           const search_worker& by) {
  const auto found = pending_.find(number);
  if (found == pending_.end() || found->second.holders == 0) return;
  if (found->second.checks != 0 && !by.is_trusted) return;  // its point had that number before
  journal_entry entry{.number = number,
                      .round = rounds_ + 1,
                      .asked = asked_,
                      .point = found->second.point,
                      .result = checked_result(std::move(result), terms_.constraints),
                      .node = by.node,
                      .party = by.party,
                      .needs_check = !by.is_trusted && terms_.checks_best,
                      .checks = found->second.checks};
  --running_;
  auto& counts = by.is_trusted ? trusted_ : untrusted_;
  ++(entry.has_value() ? counts.values : counts.failures);
  if (by.is_trusted && trusted_error_.empty()) trusted_error_ = entry.result.error;
  if (entry.checks != 0) {
    entry.verdict = claims_.judge(journal_, entry.checks, entry.result);
    pending_.erase(found);
  }
  const bool is_sampled =
      !by.is_trusted && entry.has_value() &&
      messages::random_source(messages::substream(terms_.seed, "claim", number)).uniform() <
          terms_.checked_share;
  add(std::make_shared<const journal_entry>(std::move(entry)));
  if (is_sampled) claims_.check_sample(journal_, journal_.size());
  STARLING_ASSERT(journal_.size() + running_ <= terms_.budget, "a search exceeds its budget");
}

void shared_search::add(std::shared_ptr<const journal_entry> added) {
  const auto& entry = *journal_.emplace_back(std::move(added));
  failures_in_a_row_ = entry.has_value() ? 0 : failures_in_a_row_ + 1;
  if (summary_.add_next(journal_)) claims_.forget_worse_than(*summary_.best);
  if (entry.checks != 0) {
    if (entry.verdict == claim_verdict::doubtful || entry.verdict == claim_verdict::disproved)
      forget_claim(*journal_[entry.checks - 1]);
    return ask_generation();
  }
  const double rank = rank_of(entry);
  if (entry.needs_check && rank < worst_value &&
      (!summary_.best || order_of(entry) < order_of(*summary_.best)))
    claims_.add_claim(journal_, journal_.size());
  auto& known =
      known_.try_emplace(key_of_point(entry.point), known_point{entry.point}).first->second;
  if (entry.has_value() || ++known.failures >= attempts_per_point) known.rank = rank;
  const auto waiting = pending_.extract(std::exchange(known.pending, 0));
  if (waiting.empty()) return;
  queue_.erase(waiting.key());
  const auto population = populations_;
  for (const auto slot : waiting.mapped().slots) {
    has_new_value_ = has_new_value_ || slot == waiting.mapped().slots.front();
    if (populations_ == population) tell(slot, rank);
  }
  ask_generation();
}

/// The population has learned from false values, so a new one begins at the best true one.
void shared_search::forget_claim(const journal_entry& claimed) {
  const bool is_liar = claims_.is_excluded(claimed.party);
  for (const auto& entry : journal_) {
    if (entry.get() != &claimed && !(is_liar && entry->party == claimed.party)) continue;
    if (const auto found = known_.find(key_of_point(entry->point)); found != known_.end())
      found->second.rank.reset();
  }
  begin_population(summary_.best ? summary_.best->point.doubles() : std::span<const double>());
}

std::optional<search_end> shared_search::end() const {
  if (journal_.size() >= terms_.budget)
    return ending_ == search_end::target ? search_end::target : search_end::budget;
  if (has_too_many_failures())
    return running_ == 0 ? std::optional(search_end::failures) : std::nullopt;
  if (cannot_check()) return running_ == 0 ? std::optional(search_end::no_checks) : std::nullopt;
  if (claims_.has_claims()) return std::nullopt;

  if (!ending_ && is_used_up() && pending_.empty()) return search_end::exhausted;
  return ending_;
}

}  // namespace starling::optimizers
