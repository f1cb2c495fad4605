#include "actors/core/aggregator/aggregator.hpp"
#include "actors/core/external/external_members_driver.hpp"

namespace starling::actors {

/// 0 until a model, or most nodes, have shown it.
std::size_t aggregator::dimension() const {
  if (plan_->dimension != 0) return plan_->fragments().size(number_);
  if (!origin().empty()) return origin().size();
  return plan_->external ? plan_->external->common_size() : 0;
}

void aggregator::settle_shape(messages::node_id from, const messages::model_update& u,
                              messages::time_point now) {
  const auto size = u.parameters.size();
  if (size == 0 || announced_) return;
  unsettled_[size].emplace(from, u);
  if (unsettled_.size() == 1) return;
  const auto working = working_children(number_);
  for (const auto& [common, agreeing] : unsettled_) {
    if (2 * agreeing.size() <= working.size()) continue;
    const auto unusable = round_.spoilers();
    std::erase_if(refused_,
                  [](const auto& one) { return one.why == messages::refusal::wrong_shape; });
    round_.open(number_, working, common, now);
    for (const auto sender : unusable)
      static_cast<void>(round_.offer(sender, {number_, {}, {}, {}, {}}, now));
    for (const auto& entry : unsettled_) {
      for (const auto& [sender, update] : entry.second) {
        if (const auto why = round_.offer(sender, update, now))
          refused_.push_back(round_.record(sender, update, *why));
      }
    }
    return;
  }
}

/// Until the first combination, what the nodes start from.
const messages::tensor& aggregator::origin() const {
  return model_.empty() ? plan_->initial : model_;
}

}  // namespace starling::actors
