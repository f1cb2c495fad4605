#include "actors/federation/links/relay_table_driver.hpp"

#include <algorithm>

namespace starling::actors::federation {

std::shared_ptr<channel_bridge> relay_table::open(const std::string& id, const std::string& run,
                                                  const std::string& from, const std::string& to) {
  const auto open = std::ranges::count_if(links_, [&](const auto& one) {
    return one.second.from == from && one.second.to == to && one.second.run == run;
  });
  require(!links_.contains(id) && open < 16, "no room for a link");
  auto bridge = std::make_shared<channel_bridge>();
  links_[id] = {run, from, to, bridge, wall_now()};
  return bridge;
}

std::shared_ptr<channel_bridge> relay_table::answer(const std::string& id,
                                                    const std::string& site) {
  auto bridge =
      links_.contains(id) && links_.at(id).to == site ? links_.at(id).bridge.lock() : nullptr;
  require(bridge != nullptr, "no such link");
  ++relayed_;
  return bridge;
}

void relay_table::close(const std::string& run) {
  for (const auto& entry : links_) {
    if (const auto bridge = entry.second.run == run ? entry.second.bridge.lock() : nullptr)
      bridge->close();
  }
}

void relay_table::expire() {
  std::erase_if(links_, [](const auto& entry) {
    const auto bridge = entry.second.bridge.lock();
    if (bridge && !bridge->is_complete() && !bridge->is_closed() &&
        wall_now() - entry.second.opened > 15'000)
      bridge->close();
    return !bridge;
  });
}

}  // namespace starling::actors::federation
