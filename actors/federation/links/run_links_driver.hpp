#pragma once

#include "actors/federation/links/bridge_driver.hpp"
#include "actors/federation/links/link_identity_driver.hpp"

namespace starling::actors::federation {

/// Connects a run's host with those of the other sites. The host sees each of them at a loopback
/// port, and its frames stay encrypted for the other host. Any thread may use it.
class run_links {
 public:
  run_links(const link_identity& self, const run_plan& plan, const run_order& order);
  ~run_links();

  /// For `hosts.list`, in the order of the sites.
  [[nodiscard]] const names& addresses() const { return addresses_; }
  /// Takes a link that another site has opened at the hub.
  void answer(const std::string& link);
  /// Takes a link that another site has opened here. Call it on the channel's thread.
  transports::channel_events accept(const std::shared_ptr<transports::channel>& channel);

 private:
  struct state;
  std::shared_ptr<state> state_;
  names addresses_;
};

}  // namespace starling::actors::federation
