#include "actors/core/plan/personal_history_driver.hpp"

#include <iterator>
#include <utility>

namespace starling::actors {

void personal_history::add(messages::node_id node, std::uint64_t round, messages::tensor model) {
  const std::scoped_lock lock(mutex_);
  if (by_node_.size() <= node.value) by_node_.resize(node.value + 1);
  auto& own = by_node_[node.value];
  own.erase(own.lower_bound(round), own.end());
  own.emplace(round, std::move(model));
}

std::vector<messages::tensor> personal_history::take(std::uint64_t round) {
  const std::scoped_lock lock(mutex_);
  std::vector<messages::tensor> models;
  for (auto& own : by_node_) {
    const auto later = own.upper_bound(round);
    models.push_back(later == own.begin() ? messages::tensor()
                                          : own.erase(own.begin(), std::prev(later))->second);
  }
  return models;
}

void personal_history::choose(std::vector<messages::tensor> models) {
  const std::scoped_lock lock(mutex_);
  chosen_ = std::move(models);
}

std::optional<messages::tensor> personal_history::final_model(messages::node_id node) const {
  const std::scoped_lock lock(mutex_);
  if (chosen_.empty()) return std::nullopt;
  return node.value < chosen_.size() ? chosen_[node.value] : messages::tensor();
}

}  // namespace starling::actors
