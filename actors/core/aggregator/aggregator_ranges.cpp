// The root of a star fetches announced updates range by range: docs/protocols/ranges.md.
//
// An announcement counts in `round_` as its update would. When the round could close, the root
// pulls from exactly those who have answered. If one of them fails, the round is open again without
// it, and the next pull starts from the first range.

#include <algorithm>
#include <utility>

#include "actors/core/aggregator/aggregator.hpp"
#include "actors/core/external/work_tracker.hpp"
#include "actors/core/plan/registry.hpp"
#include "actors/exchange/ranges/range_source.hpp"

namespace starling::actors {

namespace {

/// That needs every member of a round to get its combined ranges unchanged as the next model.
bool sends_ranges_ahead(const plan& run) {
  return run.options.exchange.send_ahead && !run.server && run.options.exchange.fragments <= 1 &&
         !run.leaves_take_turns();
}

}  // namespace

void aggregator::hear_list(messages::node_id from, const messages::range_list& list,
                           messages::time_point now, effects& out) {
  const auto slot = slot_of(from);
  const bool observer = plan_->roster().observes(from);
  if (slot == children_.size() || observer || list.round > number_) {
    refused_.push_back(
        {from, observer ? messages::refusal::observer : messages::refusal::unknown_sender});
    return;
  }
  if (downlink_) downlink_->confirm(slot);
  const bool current = collecting_ && list.round == number_;
  if (asynchronous() || (current && !can_pull(from, list))) {
    return send(from, messages::range_request{list.round, 0, 0}, out);
  }
  const messages::model_update update{list.round, list.base, list.samples, list.score,
                                      current ? announced_->placeholder : messages::tensor()};
  const auto why = collecting_ ? round_.offer(from, update, now) : messages::refusal::late;
  if (why) {
    refused_.push_back(round_.record(from, update, *why));
  } else {
    announced_->hashes[from] = list.ranges;
  }
  progress(now, out);
}

/// Any other update is requested whole, and accepted or rejected as such.
bool aggregator::can_pull(messages::node_id from, const messages::range_list& list) {
  if (!combines_by_ranges(*plan_, number_)) return false;
  if (!announced_) {
    announced_ = std::make_unique<announced_round>();
    announced_->placeholder = plan_->fragments().of(origin(), number_);
  }
  const auto& model = announced_->placeholder;
  return !model.empty() && model.precision() == messages::precision::float32 &&
         model.all_finite() && list.elements == model.size() &&
         list.ranges.size() == range_layout{model.size()}.count() &&
         std::ranges::count(announced_->dropped, from) == 0;
}

void aggregator::begin_pull(messages::time_point now, effects& out) {
  std::vector<range_pull::member> members;
  for (auto& update : round_.contributions()) {
    const auto listed = announced_->hashes.find(update.sender);
    members.push_back({std::move(update)});
    if (listed != announced_->hashes.end()) members.back().hashes = listed->second;
  }
  const auto deadline = plan_->options.rounds.deadline;
  const auto in_transit =
      plan_->between_hosts ? modules().bytes_in_transit(*plan_->between_hosts) : 0;
  const range_pull::options how{
      .layout = {announced_->placeholder.size()},
      .window = std::max(range_pull::window_for(announced_->hashes.size()),
                         in_transit / messages::tensor::chunk_bytes),
      // By default, a pull outlasts an outage for which hosts wait.
      .wait_max = plan_->work && plan_->home
                      ? std::max(deadline, 2 * plan_->options.hosts.silence_max)
                      : deadline,
      .lag_max = deadline * static_cast<std::int64_t>(plan_->deadlines_missed_max())};
  announced_->pull.emplace(how, std::move(members), now);
  announced_->spoilt = round_.spoilt();
  announced_->spared = jury_.spared(round_);
  continue_pull(now, out);
}

void aggregator::hear_range(messages::node_id from, const messages::update_range& range,
                            messages::time_point now, effects& out) {
  if (!pulling() || range.round != number_) return;
  if (const auto why = announced_->pull->accept(from, range.index, range.values, now)) {
    refused_.push_back({from, *why});
    drop(from, now);
    // It has answered with something unusable: it is not waited for, and is one of the f.
    static_cast<void>(round_.offer(from, {number_, {}, {}, {}, {}}, now));
  }
  progress(now, out);
}

void aggregator::continue_pull(messages::time_point now, effects& out) {
  auto& pull = *announced_->pull;
  const auto layout = pull.layout();
  while (const auto ranges = pull.take(now)) {
    const auto index = pull.head() - 1;
    auto part = jury_.decide(*ranges, number_, layout.of(announced_->placeholder, index),
                             announced_->spoilt);
    if (!part.combined) return end_pull(std::move(part), out);
    send_ahead(index, part.combined->parameters, out);
    announced_->result.add(layout, index, std::move(part));
  }
  if (pull.complete()) return end_pull(announced_->result.take(), out);
  for (const auto& request : pull.requests(now)) {
    send(request.to, messages::range_request{number_, request.first, request.count}, out);
  }
}

void aggregator::send_ahead(std::size_t index, const messages::tensor& range, effects& out) const {
  if (downlink_ || !sends_ranges_ahead(*plan_) || announced_->pull->layout().count() == 1) return;
  for (const auto member : announced_->pull->senders()) {
    if (plan_->lives_here(member)) continue;
    out.sent_ahead.push_back(
        {id_, member, messages::update_range{number_, static_cast<std::uint32_t>(index), range}});
  }
}

void aggregator::drop_stalled(messages::time_point now) {
  if (any_working(*plan_)) announced_->pull->postpone(now);
  auto lost = announced_->pull->stalled(now);
  for (const auto member : announced_->pull->unfinished()) {
    if (plan_->gone(member)) lost.push_back(member);
  }
  for (const auto member : lost) drop(member, now);
}

/// The time spent pulling does not count against the round's deadline.
void aggregator::drop(messages::node_id member, messages::time_point now) {
  if (plan_->presence && pulling() && announced_->pull->head() > 0 && !downlink_ &&
      sends_ranges_ahead(*plan_))
    plan_->presence->withdrew_sent_ranges = true;
  round_.withdraw(member);
  round_.postpone(now);
  announced_->hashes.erase(member);
  announced_->dropped.push_back(member);
  announced_->pull.reset();
  announced_->result = {};
}

void aggregator::end_pull(jury::verdict decided, effects& out) {
  collecting_ = false;
  auto senders = announced_->pull->senders();
  auto spared = std::move(announced_->spared);
  if (spared.empty()) spared = jury_.spared(round_);  // the pull may be from a checkpoint
  announced_.reset();
  std::vector<messages::round_number> trained_in(senders.size(), number_);
  for (const auto& update : round_.take()) {
    const auto at = std::ranges::lower_bound(senders, update.sender);
    if (at == senders.end() || *at != update.sender) {
      refused_.push_back({update.sender, messages::refusal::late});
    } else if (update.samples.value == 0) {
      trained_in[static_cast<std::size_t>(at - senders.begin())] = {};
    }
  }
  conclude(std::move(decided), senders, out);
  auto& report = out.reports.back();
  if (report.what == member_report::kind::closed) report.missing = std::move(spared);
  if (!plan_->home) return;
  report.senders = std::move(senders);
  report.trained_in = std::move(trained_in);
}

}  // namespace starling::actors
