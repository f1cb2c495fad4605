// Models on their way down a tree, as compressed changes.
// docs/protocols/compression.md, "Models as changes", has the exchange.

#include <algorithm>
#include <utility>

#include "actors/core/aggregator/aggregator.hpp"

namespace starling::actors {

messages::tensor aggregator::model_for(messages::node_id child, const messages::tensor& otherwise) {
  if (!downlink_ || model_.empty()) return otherwise;
  return downlink_->changes_for(slot_of(child)).value_or(otherwise);
}

bool aggregator::take_model(const messages::tensor& sent, messages::round_number r, effects& out) {
  const bool packed =
      (plan_->codec || downlink_) && sent.precision() == messages::precision::float64;
  if (!packed) {
    const auto parts = plan_->fragments();
    if (parts.is_fragment(sent, r) && number_ != r) return false;  // as a leaf does
    model_ = parts.with(origin(), sent, r);
    if (downlink_) downlink_->replace(origin());
    return true;
  }
  optimizers::model_digest held;
  if (const auto changes = optimizers::unpack_changes(sent)) {
    auto model = optimizers::apply_changes(*changes, origin());
    if (model) {
      model_ = *std::move(model);
      if (downlink_) downlink_->append(*changes);
      return true;
    }
    held = model.error();
  }
  send(*parent_, messages::model_request{{r.value + 1}, {held.value}}, out);
  return false;
}

/// The request names the round that the model is for: one more than the last for the final model.
void aggregator::hear_model_request(messages::node_id child, const messages::model_request& request,
                                    messages::time_point now, effects& out) {
  const auto slot = slot_of(child);
  if (!downlink_ || slot == children_.size()) return;
  downlink_->correct(slot, {request.model.value});
  const messages::round_number last{plan_->last_round()};
  if (request.round > last) {
    const bool finished = parent_ || (!collecting_ && number_ == last);
    if (finished) send(child, messages::model_snapshot{last, model_}, out);
    return;
  }
  const bool awaited = asynchronous() ? calls_[slot].by < request.round : request.round == number_;
  // Once the root has closed a round, its model is that of the next one.
  if (awaited && (collecting_ || parent_)) call(child, now, out);
}

/// Nothing is sent after it, so only a child that has just answered gets it as changes.
void aggregator::send_last_model(messages::round_number r, effects& out) {
  for (const auto child : children_) {
    const bool current = std::ranges::binary_search(answered_, child);
    send(child, messages::model_snapshot{r, current ? model_for(child, model_) : model_}, out);
  }
}

}  // namespace starling::actors
