// A node's sharded rounds, and its dealings with nodes that use the other exchange.

#include <algorithm>
#include <utility>
#include <variant>

#include "actors/core/node/node.hpp"
#include "messages/assertion.hpp"

namespace starling::actors {

using messages::node_id;
using messages::round_number;
using messages::shard_part;
using messages::shard_request;
using messages::time_point;

void node::open_exchange(std::size_t dimension, effects& out) {
  shards_->open(number_, dimension != 0 ? dimension : mine_.parameters.size(), out);
  if (plan_->roster().drawn(id_, number_)) tell(out);
}

void node::hear_shards(const messages::letter& message, round_number r, time_point now,
                       effects& out) {
  const auto* wanted = std::get_if<shard_request>(&message.what);
  const bool announces = std::holds_alternative<messages::shard_list>(message.what);
  if (announces && plan_->roster().observes(message.from)) {
    return refuse(message.from, messages::refusal::observer);
  }
  if (wanted != nullptr && wanted->part <= shard_part::update) {
    send_own_part(message.from, *wanted, out);
    if (wanted->part == shard_part::list) follow_later_round(message.from, r, now, out);
  } else if (sharded() && r == number_) {
    if (const auto summary = shards_->receive(message, out)) {
      const auto* list = std::get_if<messages::shard_list>(&message.what);
      const auto why = round_.offer(message.from, *summary, now);
      if (why) note_rejection(message.from, *summary, *why, list != nullptr ? list->elements : 0);
    }
  } else if (shards_ && r > number_ && state_ != state::finished) {
    const auto known = plan_->dimension != 0 ? plan_->dimension : shards_->layout().elements;
    shards_->early().keep(message, r, known);
    if (announces) follow_later_round(message.from, r, now, out);
  } else {
    hear_outside_sharded_round(message, r, now, out);
  }
}

/// The round is over here, or this node exchanges whole updates in it.
void node::hear_outside_sharded_round(const messages::letter& message, round_number r,
                                      time_point now, effects& out) {
  const bool has_result = shards_ && shards_->has_result_of(r);
  if (const auto* list = std::get_if<messages::shard_list>(&message.what)) {
    const bool needed = r > number_ || (r == number_ && state_ == state::collecting);
    if (needed && state_ != state::finished) {
      send(message.from, messages::request_update{r}, out);
    } else if (state_ == state::collecting) {
      offer(message.from, {r, list->base, list->samples, list->score, {}}, now);  // as late
    }
  } else if (const auto* wanted = std::get_if<shard_request>(&message.what); wanted && has_result) {
    shards_->send_past_result(message.from, *wanted, out);
  } else if (wanted != nullptr ||
             (!has_result && std::holds_alternative<messages::update_shard>(message.what))) {
    send(message.from, messages::shard_result{r, 0, {}}, out);
  }
}

void node::send_own_part(node_id to, const shard_request& wanted, effects& out) {
  const bool sent = mine_.round == wanted.round && telling_ == telling::told &&
                    plan_->roster().drawn(id_, mine_.round);
  const auto& own = sent ? mine_ : previous_;
  if (shards_ && own.round == wanted.round && !own.parameters.empty() && state_ != state::away) {
    shards_->send_part(to, own, wanted, out);
  } else if (wanted.part == shard_part::list) {
    hear_request(to, wanted.round, out);
  }
}

/// A node that has no current model catches up from whole updates, as in the full exchange.
void node::follow_later_round(node_id from, round_number r, time_point now, effects& out) {
  if (r <= number_ || r.value > plan_->last_round() || plan_->roster().away(id_, r)) return;
  const bool next = r.value == number_.value + 1;
  if (state_ == state::away && next) return begin(r, now, out);
  const bool in_step = state_ == state::idle || (next && state_ != state::listening);
  const bool has_it = std::ranges::any_of(
      early_.all(), [&](const auto& e) { return e.from == from && e.update.round == r; });
  if (!in_step && !has_it) send(from, messages::request_update{r}, out);
}

void node::begin_gather(time_point now, effects& out) {
  auto late = round_.missing();
  // An owner counts its own update as the others got it: it may not have been drawn, or an
  // adversary's may have been forged or withheld.
  const bool sent = telling_ == telling::told && plan_->roster().drawn(id_, number_);
  if (sent && mine_.parameters.size() == shards_->layout().elements) {
    shards_->add_whole(id_, mine_.parameters);
  } else {
    round_.withdraw(id_);
  }
  auto counted = round_.take();
  for (auto& c : counted) c.weight *= plan_->graph->mixing_weight(id_, c.sender, number_);
  auto decided = jury_->decide(counted, number_, {}, round_.spoilt());
  if (!decided.combined) {
    shards_->abandon(out);
    return end_round(std::move(decided), 0, out);
  }
  shards_->start_gather(std::move(counted), *std::move(decided.combined), std::move(late), now);
  shards_->aggregator().start(number_, shards_->layout(), *jury_, strategy_->parameters(),
                              round_.spoilt());
  STARLING_ASSERT(state_ == state::collecting, "a node gathers shards of a round that is not open");
  state_ = state::gathering;
  gather(now, out);
}

void node::gather(time_point now, effects& out) {
  auto done = shards_->step(*jury_, now, out);
  if (!done) return;
  if (auto& combined = done->decided.combined) {
    const auto present = strategy_->parameters();
    auto& values = combined->parameters;
    values = plan_->shards->take_server_step
                 ? plan_->fragments().with(present, values, number_)
                 : jury_->next_model(present, std::move(values), number_);
  }
  end_round(std::move(done->decided), done->accepted, out);
  out.reports.back().disputed = std::move(done->disputed);
}

}  // namespace starling::actors
