#pragma once

#include <cstddef>
#include <functional>

#include "deploy/experiments/bench/link/exchange.hpp"

namespace starling::deploy {

struct host_pair_case {
  bool tls = false;
  std::size_t update_bytes = 400'000;
};

/// Two processes that are hosts of one swarm, each with its couriers and one member that only
/// answers. Short: a heartbeat, vouched for by the session; long: a model update that nobody has
/// seen before, signed; it is answered when the other member has its tensor.
///
/// To be called before the process has threads: it forks.
void with_host_pair(const host_pair_case& c, const std::function<void(exchange&)>& measure);
/// The same two processes with nothing of ours: CAF actors that send each other parcels.
void with_bare_pair(const host_pair_case& c, const std::function<void(exchange&)>& measure);

/// A TCP port on loopback.
std::uint16_t free_port();

}  // namespace starling::deploy
