#include "actors/edge/gateway/training_watch.hpp"

namespace starling::actors {

void training_watch::hear(const std::string& gateway, const gateway_progress& news,
                          messages::duration now) {
  if (std::ranges::count(options_.other_gateways, gateway) == 0) return;
  const auto known = std::min(news.activity, static_cast<std::uint32_t>(board_activity::working));
  gateways_[gateway] = {static_cast<board_activity>(known), now};
  elsewhere_ = std::max(elsewhere_, news.trained);
}

board_activity training_watch::own_activity() const {
  auto highest = board_activity::rejected;
  for (const auto& entry : boards_) highest = std::max(highest, entry.second);
  return highest;
}

gateway_progress training_watch::progress() const {
  return {own_, static_cast<std::uint32_t>(own_activity())};
}

auto training_watch::judge(messages::duration waited, messages::duration now) const -> verdict {
  auto highest = own_activity();
  for (const auto& [name, news] : gateways_) {
    const bool is_current = now - news.at <= options_.news_lifetime;
    highest = std::max(highest, is_current ? news.activity : board_activity::unusable);
  }
  if (gateways_.size() < options_.other_gateways.size())  // one has not reported yet
    highest = std::max(highest, board_activity::unusable);
  if (highest == board_activity::rejected) return verdict::stop;
  if (highest == board_activity::working) return verdict::wait;
  if (waited < options_.wait_max) return verdict::retry;
  return highest == board_activity::idle ? verdict::pass : verdict::stop;
}

}  // namespace starling::actors
