#include "actors/core/round/round.hpp"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <utility>

#include "messages/assertion.hpp"

namespace starling::actors {

using messages::node_id;
using messages::refusal;
using messages::time_point;

namespace {

/// After so long whoever holds a round is asked again.
constexpr messages::duration held_for = std::chrono::milliseconds(250);

bool same_shape(const messages::tensor& a, const messages::tensor& b) {
  return a.size() == b.size() && a.precision() == b.precision();
}

/// No deadline means never.
time_point after(time_point now, std::chrono::microseconds deadline) {
  return deadline.count() > 0 ? now + deadline : time_point::max();
}

}  // namespace

void round::open(messages::round_number number, std::vector<node_id> expected,
                 std::size_t dimension, time_point now) {
  STARLING_ASSERT(std::ranges::is_sorted(expected), "the senders of a round are not in order");
  number_ = number;
  if (expected_.capacity() < expected.size()) {
    expected_ = std::move(expected);
  } else {
    expected_ = expected;  // into the old storage: freeing that would miss the cache
  }
  dimension_ = dimension;
  arrived_.clear();
  spoilt_.clear();
  opened_ = now;
  overdue_at_ = after(now, policy_->deadline);
  asked(now);
  absent_ = 0;
  held_until_.reset();
  deadlines_missed_ = 0;
  deadlines_passed_ = 0;
  if (policy_->mode != round_mode::semi_synchronous) return;
  if (!recent_) recent_ = std::make_unique<history>();
  recent_->opened_before = std::exchange(recent_->opened, now);
}

std::optional<refusal> round::offer(node_id from, const messages::model_update& update,
                                    time_point now) {
  const bool async = policy_->mode == round_mode::asynchronous;
  if (!silent_.empty()) std::erase(silent_.edit(), from);
  if (!async && update.round < number_) {
    if (recent_ && update.round.value + 1 == number_.value) note_late(from, now);
    return refusal::late;
  }
  if (!async && !std::binary_search(expected_.begin(), expected_.end(), from)) {
    return refusal::unknown_sender;
  }
  const auto age = update.round < number_ ? number_.value - update.round.value : 0;
  if (async && age > policy_->staleness_max) return refusal::too_stale;
  const auto at =
      std::lower_bound(arrived_.begin(), arrived_.end(), from,
                       [](const arrival& a, node_id sender) { return a.what.sender < sender; });
  const bool present = at != arrived_.end() && at->what.sender == from;
  if (present && !(async && at->of < update.round)) return refusal::duplicate;
  const auto spoilt = std::lower_bound(spoilt_.begin(), spoilt_.end(), from);
  const bool again = spoilt != spoilt_.end() && *spoilt == from;
  if (const auto why = refuse(update.parameters)) {
    if (!present && !again) spoilt_.insert(spoilt, from);
    return why;
  }
  // Where nobody has said what is right the first decides: others are refused, but still awaited.
  if (!arrived_.empty() && !same_shape(arrived_.front().what.parameters, update.parameters)) {
    return refusal::wrong_shape;
  }
  if (again) spoilt_.erase(spoilt);

  const auto samples = weights_.samples ? std::max<std::uint64_t>(update.samples.value, 1) : 1;
  const double decay = age == 0 || !weights_.staleness
                           ? 1.0
                           : std::pow(1.0 + static_cast<double>(age), -policy_->staleness_exponent);
  const auto weight = static_cast<double>(samples) * decay;
  arrival a{{from, update.parameters, update.samples, weight, update.score.value()}, update.round};
  if (decay < 1) a.what.behind = age;
  if (present) {
    *at = std::move(a);
  } else {
    arrived_.insert(at, std::move(a));
  }
  if (recent_) recent_->delays.add(now - opened_);
  return std::nullopt;
}

refused_proposal round::record(node_id from, const messages::model_update& update,
                               refusal why) const {
  const auto behind = static_cast<double>(number_.value - std::min(number_, update.round).value);
  const auto size = arrived_.empty() ? dimension_ : arrived_.front().what.parameters.size();
  switch (why) {
    case refusal::late:
      return {from, why, behind, 0};
    case refusal::too_stale:
      return {from, why, behind, static_cast<double>(policy_->staleness_max)};
    case refusal::wrong_shape:
      return {from, why, static_cast<double>(update.parameters.size()), static_cast<double>(size)};
    default:
      return {from, why};
  }
}

/// Why nobody could use it, whatever the others say.
std::optional<refusal> round::refuse(const messages::tensor& told) const {
  const bool fits = !told.empty() && (dimension_ == 0 || told.size() == dimension_) &&
                    (!precision_ || told.precision() == *precision_);
  if (!fits) return refusal::wrong_shape;
  return told.all_finite() ? std::nullopt : std::optional(refusal::non_finite);
}

/// Those who just missed the close count, too: of the punctual alone the bound would shrink until
/// it cuts off a good part of the others in every round.
void round::note_late(node_id from, time_point now) {
  const auto at = std::lower_bound(recent_->owing.begin(), recent_->owing.end(), from);
  if (at == recent_->owing.end() || *at != from) return;
  recent_->owing.erase(at);
  recent_->delays.add(now - recent_->opened_before);
}

std::size_t round::needed(std::size_t expected) const {
  const double share = policy_->quorum * static_cast<double>(expected);
  return std::max<std::size_t>(1, static_cast<std::size_t>(std::ceil(share - 1e-9)));
}

void round::note(std::size_t absent, bool held, time_point now) {
  absent_ = std::min(absent, expected_.size() - std::min(answered(), expected_.size()));
  if (!held) return held_until_.reset();
  if (!held_until_ || *held_until_ <= now) held_until_ = now + held_for;
}

bool round::expect(node_id sender) {
  const auto at = std::ranges::lower_bound(expected_, sender);
  if (at != expected_.end() && *at == sender) return false;
  expected_.insert(at, sender);
  return true;
}

std::vector<messages::round_number> round::rounds_of_updates() const {
  std::vector<messages::round_number> rounds;
  rounds.reserve(arrived_.size());
  for (const auto& one : arrived_) rounds.push_back(one.of);
  return rounds;
}

bool round::lacks_required() const {
  return required_ && std::ranges::binary_search(missing(), *required_);
}

void round::mark_silent(std::span<const node_id> senders) {
  STARLING_ASSERT(std::ranges::is_sorted(senders), "silent senders are not in order");
  std::vector<node_id> all;
  std::ranges::set_union(silent_.view(), senders, std::back_inserter(all));
  silent_.edit() = std::move(all);
}

std::vector<node_id> round::silent() const {
  auto here = silent_.view();
  std::erase_if(here, [this](node_id one) { return !std::ranges::binary_search(expected_, one); });
  return here;
}

round::verdict round::judge(time_point now) const {
  if (held_until_) return verdict::wait;
  if (policy_->mode == round_mode::asynchronous) {
    return arrived_.empty() ? verdict::wait : verdict::close;
  }
  if (answered() == awaited()) return verdict::close;
  if (has_quorum() && policy_->mode == round_mode::synchronous) return verdict::close;
  const auto due = timers();
  if (due.due(timer::close, now)) return verdict::close;
  if (due.due(timer::overdue, now)) return verdict::overdue;
  return due.due(timer::repair, now) ? verdict::repair : verdict::wait;
}

messages::timer_table<round::timer, 4> round::timers() const {
  messages::timer_table<timer, 4> all;
  if (held_until_) {
    all.set(timer::held, *held_until_);
  } else if (policy_->mode == round_mode::asynchronous || overdue_at_ == time_point::max()) {
    return all;
  } else if (recent_ && has_quorum()) {
    all.set(timer::close, overdue_at_);
    const auto bound = recent_->delays.bound(policy_->deadline_deviations);
    if (bound) all.set_by(timer::close, opened_ + *bound);
  } else {
    all.set(timer::overdue, overdue_at_);
    all.set(timer::repair, repair_at_);
  }
  return all;
}

void round::asked(time_point now) {
  repair_at_ = after(now, policy_->deadline / 4);
}

void round::extend(time_point now, bool missed) {
  ++deadlines_passed_;
  if (missed || deadlines_passed_ % deadlines_per_miss == 0) ++deadlines_missed_;
  postpone(now);
}

void round::postpone(time_point now) {
  asked(now);
  overdue_at_ = after(now, policy_->deadline);
}

std::vector<node_id> round::missing() const {
  std::vector<node_id> absent;
  auto at = arrived_.begin();
  for (node_id id : expected_) {
    if (at != arrived_.end() && at->what.sender == id) {
      ++at;
    } else if (!std::binary_search(spoilt_.begin(), spoilt_.end(), id)) {
      absent.push_back(id);
    }
  }
  return absent;
}

std::vector<messages::contribution> round::contributions() const {
  std::vector<messages::contribution> all;
  all.reserve(arrived_.size());
  for (const auto& a : arrived_) all.push_back(a.what);
  return all;
}

void round::withdraw(node_id sender) {
  std::erase_if(arrived_, [sender](const arrival& a) { return a.what.sender == sender; });
}

std::vector<messages::contribution> round::take() {
  std::vector<messages::contribution> all;
  all.reserve(arrived_.size());
  STARLING_ASSERT(policy_->mode == round_mode::asynchronous || answered() <= expected_.size(),
                  "a round has more answers than senders");
  if (recent_) recent_->owing = missing();
  for (auto& a : arrived_) all.push_back(std::move(a.what));
  arrived_ = {};
  expected_ = {};
  return all;
}

}  // namespace starling::actors
