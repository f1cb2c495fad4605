#pragma once

#include <caf/send.hpp>
#include <chrono>
#include <utility>
#include <variant>

#include "actors/network/host/settings/host_handles_actor.hpp"

namespace starling::actors {

inline void send_order(const wiring& wires, std::size_t host, courier_order order) {
  const auto to = caf::actor_cast<courier_handle>(wires.hosts[host]);
  if (to) std::visit([&](auto& what) { caf::anon_send(to, std::move(what)); }, order);
}

/// The real clocks and the couriers, for the actor of a core.
template <class Interface>
class actor_environment : public Interface {
 protected:
  explicit actor_environment(std::shared_ptr<const wiring> wires) : wires_(std::move(wires)) {}

  [[nodiscard]] messages::time_point now() const override {
    return std::chrono::steady_clock::now();
  }
  [[nodiscard]] messages::wall_time wall_clock() const override {
    return std::chrono::time_point_cast<std::chrono::microseconds>(
        std::chrono::system_clock::now());
  }
  void to_courier(std::size_t host, courier_order order) override {
    send_order(*wires_, host, std::move(order));
  }

  std::shared_ptr<const wiring> wires_;
};

}  // namespace starling::actors
