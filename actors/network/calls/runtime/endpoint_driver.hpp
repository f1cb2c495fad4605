#pragma once

#include <functional>
#include <memory>

#include "actors/core/plan/plan.hpp"
#include "actors/network/calls/call_endpoint.hpp"
#include "actors/network/host/settings/host_settings.hpp"
#include "actors/network/host/wire/announcement.hpp"

namespace starling::actors {

/// Where an endpoint runs.
struct endpoint_place {
  std::shared_ptr<const plan> shared;           ///< Without a home where there is one process.
  std::shared_ptr<const host_settings> host{};  ///< Null where there is one process.

  /// With a new random session. One process is a single host that has all nodes.
  [[nodiscard]] endpoint_options options() const;
};

/// An endpoint with its actor, its couriers and an actor system of their own, so that no work of
/// the program delays them. Any thread may use and destroy it.
class endpoint_driver {
 public:
  /// `on_effects`: gets all effects but frames and news, on a thread of the actor system. After the
  /// core's `ended` there is another when the actor exits.
  /// Throws: runtime_error where the host's port is taken.
  endpoint_driver(const endpoint_place& place, std::shared_ptr<call_endpoint> core,
                  host_activity activity, std::function<void(call_effects&)> on_effects);
  /// Disconnects at once.
  ~endpoint_driver();

  /// Passes a message of this process to the core.
  void post(call_message message) const;

 private:
  struct running;
  std::unique_ptr<running> running_;
};

}  // namespace starling::actors
