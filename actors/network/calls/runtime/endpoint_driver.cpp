#include "actors/network/calls/runtime/endpoint_driver.hpp"

#include <optional>
#include <utility>

#include <sodium/randombytes.h>
#include <caf/send.hpp>

#include "actors/core/spawn/spawn_actor.hpp"
#include "actors/network/calls/runtime/endpoint_actor.hpp"
#include "actors/network/host/host_driver.hpp"
#include "actors/network/host/wire/admission.hpp"

namespace starling::actors {

endpoint_options endpoint_place::options() const {
  endpoint_options out{shared->options.hosts};
  if (host) {
    out.here = shared->home->here();
    out.quorum = start_quorum(shared->options);
    randombytes_buf(&out.session, sizeof out.session);
    out.session |= 1U;
  } else {
    out.hosts.list = {{"", "", shared->options.nodes}};
  }
  return out;
}

struct endpoint_driver::running {
  running(const endpoint_place& place, endpoint_setup setup)
      : runtime(place.host ? host_scheduler(2, place.shared->options.hosts, *place.host)
                           : runtime_options(),
                {"the connection with the nodes"}) {
    if (place.host) {
      spawn_with_couriers(place, std::move(setup));
    } else {
      actor = spawn_actor<endpoint_actor>(runtime.owner(), {actor_kind::endpoint}, &runtime.owner(),
                                          std::move(setup), nullptr, nullptr,
                                          std::make_shared<std::promise<farewell>>());
    }
  }
  running(const running&) = delete;
  running& operator=(const running&) = delete;

  ~running() {
    if (hosts) {
      hosts->finish(true);
    } else {
      caf::anon_send(actor, swarm_done{});
    }
  }

  void spawn_with_couriers(const endpoint_place& place, endpoint_setup setup) {
    auto wires = std::make_shared<wiring>();
    wires->shared = place.shared;
    wires->members = std::make_shared<directory>(0);
    hosts.emplace(runtime.system(), wires, place.host, [&](actor_owner& owner, auto over) {
      actor = spawn_actor<endpoint_actor>(owner, {actor_kind::endpoint}, &owner, std::move(setup),
                                          std::shared_ptr<const wiring>(wires), place.host->on_news,
                                          std::move(over));
      return caf::actor_cast<muster_handle>(actor);
    });
  }

  actor_runtime runtime;
  endpoint_handle actor;
  std::optional<host_actors> hosts;
};

endpoint_driver::endpoint_driver(const endpoint_place& place, std::shared_ptr<call_endpoint> core,
                                 host_activity activity,
                                 std::function<void(call_effects&)> on_effects)
    : running_(std::make_unique<running>(
          place, endpoint_setup{std::move(core), activity, std::move(on_effects)})) {
  if (running_->hosts) running_->hosts->open();
}

endpoint_driver::~endpoint_driver() = default;

void endpoint_driver::post(call_message message) const {
  caf::anon_send(running_->actor, call_event::local{std::move(message)});
}

}  // namespace starling::actors
