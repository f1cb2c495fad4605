#pragma once

#include "actors/federation/links/bridge_driver.hpp"
#include "actors/federation/links/link_identity_driver.hpp"

namespace starling::actors::federation {

/// The links that a hub relays between sites. For one thread.
class relay_table {
 public:
  /// The far side of the bridge is free for `answer`. Rejects a link for which there is no room.
  std::shared_ptr<channel_bridge> open(const std::string& id, const std::string& run,
                                       const std::string& from, const std::string& to);
  std::shared_ptr<channel_bridge> answer(const std::string& id, const std::string& site);
  void close(const std::string& run);
  /// Closes the links that nobody has answered.
  void expire();

  [[nodiscard]] std::uint64_t relayed() const { return relayed_; }

 private:
  struct link {
    std::string run;
    std::string from;
    std::string to;
    std::weak_ptr<channel_bridge> bridge;
    wall_time opened = 0;
  };

  std::map<std::string, link> links_;
  std::uint64_t relayed_ = 0;
};

}  // namespace starling::actors::federation
