// After a root has restarted from an earlier round, the members below it go back to that round.
// docs/protocols/hosts.md, "When the root restarts", has the exchange.

#include "actors/core/aggregator/aggregator.hpp"

namespace starling::actors {

/// A child gets its round from this member alone, so it is ahead only after a restart here.
void aggregator::rewind_child(messages::node_id child, messages::round_number reached,
                              effects& out) const {
  const bool ahead = plan_->home && collecting_ && reached > number_;
  if (!ahead || slot_of(child) == children_.size()) return;
  send(child, messages::request_update{reached}, out);
  // Without a model here the child goes on from its own, unless updates are relative to ours.
  const bool relative =
      plan_->server || plan_->codec || downlink_ || plan_->options.exchange.fragments > 1;
  send(child, messages::start_round{number_, relative ? origin() : model_}, out);
}

void aggregator::forget_round() {
  number_ = {};
  collecting_ = false;
  answered_.clear();
  combined_ = {};
}

}  // namespace starling::actors
