#include "actors/exchange/shards/sharded_exchange.hpp"

#include <algorithm>
#include <chrono>
#include <limits>
#include <utility>
#include <variant>

#include "actors/core/checkpoint/archive.hpp"
#include "actors/core/external/work_tracker.hpp"
#include "actors/exchange/shards/exchange_choice.hpp"

namespace starling::actors {

using messages::model_update;
using messages::node_id;
using messages::refusal;
using messages::round_number;
using messages::tensor;
using messages::time_point;

namespace {

/// How often a node that waits looks whether a host is gone.
constexpr messages::duration presence_period = std::chrono::milliseconds(250);

model_update summary_with(const auto& update, float number) {
  return {update.round, update.base, update.samples, update.score,
          tensor(std::span<const float>(&number, 1))};
}

}  // namespace

std::unique_ptr<sharded_exchange> sharded_exchange::make(
    node_id self, const std::shared_ptr<const plan>& shared) {
  const bool forced = shared->options.exchange.shards == shard_mode::on;
  if (!shared->shards || !(forced || shared->home)) return nullptr;
  return std::make_unique<sharded_exchange>(self, shared);
}

sharded_exchange::sharded_exchange(node_id self, std::shared_ptr<const plan> shared)
    : self_(self), plan_(std::move(shared)), aggregator_(self, plan_) {
  if (plan_->home) first_listed_ = plan_->live.gate->between_rounds([](auto next) { return next; });
}

void sharded_exchange::open(round_number round, std::size_t elements, effects& out) {
  abandon(out);
  round_ = round;
  if (result_round_.value + 1 < round.value) release_result();
  const auto choice = exchange_in(*plan_, round, elements);
  if (elements == 0 || choice.shards == 0) return aggregator_.drop_moments();
  open_ = true;
  layout_ = {elements, plan_->shards->nodes.size(), choice.owners / 2};
  reduce_ = shard_reduce(round, layout_, plan_->shards->host_of(self_));
  gather_ = shard_gather(round, layout_);
}

void sharded_exchange::abandon(effects& out) {
  if (!open_) return;
  shard_outbox box;
  reduce_.finish({}, box);
  send_to_others(box, out);
  reset_round();
}

shard_context sharded_exchange::context(time_point now) const {
  const auto deadline = plan_->options.rounds.deadline;
  // A host that is cut off from the majority must not replace the others and close the round alone.
  const bool held = plan_->presence && plan_->presence->held();
  const auto absent = [this, held](node_id member) {
    return (plan_->gone(member) && !held) || plan_->roster().away(member, round_);
  };
  // Between hosts only a lost connection loses a message, and a repeated result is costly.
  return {self_,
          plan_->shards->nodes,
          absent,
          now,
          plan_->home ? deadline : deadline / 4,
          deadline * static_cast<std::int64_t>(plan_->deadlines_missed_max()),
          held || any_working(*plan_)};
}

model_update sharded_exchange::summary_of(const model_update& whole) const {
  const auto& values = whole.parameters;
  auto summary =
      summary_with(whole, values.all_finite() ? 0 : std::numeric_limits<float>::infinity());
  if (values.size() != layout_.elements || values.precision() != messages::precision::float32) {
    summary.parameters = {};
  }
  return summary;
}

void sharded_exchange::add_whole(node_id from, const tensor& parameters) {
  reduce_.inputs().add_whole(from, parameters);
}

std::optional<model_update> sharded_exchange::receive(const messages::letter& message,
                                                      effects& out) {
  if (std::holds_alternative<messages::shard_list>(message.what) ||
      std::holds_alternative<messages::update_shard>(message.what)) {
    return receive_update(message.from, message.what);
  }
  shard_outbox box;
  receive_result(message.from, message.what, box);
  deliver(std::move(box), out);
  return std::nullopt;
}

bool sharded_exchange::has_update(node_id from) const {
  const auto& inputs = reduce_.inputs();
  return inputs.has_whole(from) || (inputs.list(from) != nullptr && reduce_.missing(from).empty());
}

std::optional<model_update> sharded_exchange::receive_update(node_id from,
                                                             const messages::content& what) {
  auto& inputs = reduce_.inputs();
  const bool settled = combined_ || has_update(from);
  if (const auto* shard = std::get_if<messages::update_shard>(&what)) {
    reduce_.add(from, *shard);
  } else if (const auto& list = std::get<messages::shard_list>(what);
             inputs.contradicts(from, list)) {
    if (std::ranges::find(disputed_, from) == disputed_.end()) disputed_.push_back(from);
    if (settled) reject({from, refusal::duplicate});
    if (!settled && inputs.fits(list)) inputs.add(from, list);
  } else if (inputs.fits(list)) {
    if (combined_ && inputs.list(from) == nullptr && !inputs.has_whole(from)) {
      reject({from, refusal::late});
    }
    inputs.add(from, list);
  } else if (!settled) {
    return model_update{list.round, list.base, list.samples, list.score, {}};
  }
  if (settled || !has_update(from)) return std::nullopt;
  return summary_with(*inputs.list(from), 0);
}

void sharded_exchange::receive_result(node_id from, const messages::content& what,
                                      shard_outbox& box) {
  const auto* wanted = std::get_if<messages::shard_request>(&what);
  if (!plan_->shards->host_of(wanted != nullptr ? self_ : from)) {
    return reject({from, refusal::unknown_sender});
  }
  if (const auto* result = std::get_if<messages::shard_result>(&what)) {
    gather_.add(from, *result, box);
  } else if (const auto* hash = std::get_if<messages::shard_result_hash>(&what)) {
    gather_.add(from, *hash);
  } else if (wanted != nullptr && wanted->index < layout_.shards()) {
    const auto taken = reduce_.has_result(wanted->index) ? tensor() : gather_.value(wanted->index);
    if (taken.empty()) return reduce_.request(from, *wanted, box);
    box.send(from, answer_with(*wanted, taken));
  }
}

void sharded_exchange::start_gather(std::vector<messages::contribution> counted,
                                    messages::combination combined, std::vector<node_id> late,
                                    time_point now) {
  reduce_.start(std::move(counted));
  gather_.start(std::move(late), context(now));
  combined_ = std::move(combined);
  review_at_ = now;
}

std::optional<sharded_exchange::outcome> sharded_exchange::step(jury& rules, time_point now,
                                                                effects& out) {
  const auto known = context(now);
  const auto aggregate = [&](std::uint32_t shard, const shard_inputs::taken& inputs) {
    return aggregator_.aggregate(shard, inputs, rules);
  };
  bool review = review_at_ && now >= *review_at_;
  if (review) {
    review_at_.reset();
    if (known.retry.count() > 0) review_at_ = now + known.retry;
    if (plan_->presence) review_at_ = messages::earlier(review_at_, now + presence_period);
  }
  for (bool again = true; again;) {
    shard_outbox box;
    reduce_.step(known, aggregate, box);
    gather_.step(known, std::exchange(review, false), box);
    again = deliver(std::move(box), out);
  }
  if (!gather_.complete() && !gather_.failed()) return std::nullopt;
  return close(out);
}

bool sharded_exchange::deliver(shard_outbox box, effects& out) {
  send_to_others(box, out);
  for (const auto& rejection : box.rejected) reject(rejection);
  auto own = std::move(box.to_all);
  for (auto& [to, what] : box.direct) {
    if (to == self_) own.push_back(std::move(what));
  }
  if (own.empty()) return false;
  shard_outbox answers;
  for (const auto& what : own) receive_result(self_, what, answers);
  deliver(std::move(answers), out);
  return true;
}

/// Once a round for each peer and reason, however many shards it concerns.
void sharded_exchange::reject(const refused_proposal& rejection) {
  const auto same = [&](const refused_proposal& known) {
    return known.peer == rejection.peer && known.why == rejection.why;
  };
  if (std::ranges::none_of(rejected_, same)) rejected_.push_back(rejection);
}

sharded_exchange::outcome sharded_exchange::close(effects& out) {
  outcome done;
  done.accepted = reduce_.counted().size();
  done.decided.counted = aggregator_.finish();
  done.decided.refused = std::move(rejected_);
  done.disputed = std::move(disputed_);
  auto& counters = *plan_->counters;
  counters.shards_disputed += gather_.disputes();
  counters.shard_owners_replaced += gather_.replaced();
  if (!gather_.complete()) {
    done.decided.counted.clear();
    done.decided.failure = "too_few_owners: no result of a shard could be obtained";
    abandon(out);
    return done;
  }
  ++counters.sharded_rounds;
  result_round_ = round_;
  result_ = gather_.values();
  if (gather_.disputes() > 0 || (layout_.byzantine > 0 && reduce_.differs_from(result_))) {
    done.disputed.clear();
    for (const auto& one : reduce_.counted()) done.disputed.push_back(one.sender);
  }
  done.decided.combined = std::move(combined_);
  done.decided.combined->parameters = result_;
  shard_outbox box;
  reduce_.finish(result_, box);
  send_to_others(box, out);
  reset_round();
  return done;
}

void sharded_exchange::reset_round() {
  open_ = false;
  reduce_ = {};
  gather_ = {};
  combined_.reset();
  review_at_.reset();
  rejected_.clear();
  disputed_.clear();
}

void sharded_exchange::exchange(archive& a) {
  a(early_, aggregator_, result_round_, result_, round_, open_, layout_, reduce_, gather_,
    combined_, review_at_, rejected_, disputed_);
  if (open_ && layout_.hosts != plan_->shards->nodes.size()) a.reject();
}

}  // namespace starling::actors
