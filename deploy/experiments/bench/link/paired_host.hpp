#pragma once

#include <array>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>

#include "actors/network/host/host_driver.hpp"
#include "actors/network/host/settings/host_counters.hpp"

namespace starling::deploy {

struct paired_host_options {
  std::size_t here = 0;                    ///< 0 or 1; the second connects to the first.
  std::array<std::string, 2> addresses{};  ///< As in a swarm file.
  /// Where nothing says who it is, it is the host that the other expects.
  actors::host_settings settings{};
  hosts_options hosts{};    ///< Its list is made of the two.
  std::size_t threads = 2;  ///< Of all its actors.
};

/// One of two hosts of a swarm, with the actors that connect it to the other; instead of nodes it
/// has one member that only listens.
class paired_host {
 public:
  using listener = std::function<void(messages::letter&, const paired_host& here)>;

  /// `hear`: what its member hears; `begun`: each of the two can speak to the other. Both are
  /// called on threads of its actors, perhaps before this returns.
  ///
  /// Throws: runtime_error where it cannot listen.
  paired_host(const paired_host_options& o, listener hear, std::function<void()> begun);
  paired_host(const paired_host&) = delete;
  paired_host& operator=(const paired_host&) = delete;
  ~paired_host();

  void say(messages::content what) const;  ///< To the member of the other host.
  [[nodiscard]] const actors::host_counters& counters() const;

 private:
  std::size_t here_;
  actors::actor_runtime runtime_;  // all that follows holds actors, which may not outlive it
  std::shared_ptr<actors::wiring> wires_;
  std::shared_ptr<const actors::host_settings> settings_;
  actors::member_handle member_;
  actors::supervisor_handle supervisor_;
  std::optional<actors::host_actors> actors_;
};

}  // namespace starling::deploy
