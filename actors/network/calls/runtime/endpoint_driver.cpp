#include "actors/network/calls/runtime/endpoint_driver.hpp"

#include <optional>
#include <utility>

#include <sodium/randombytes.h>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/logger.hpp>
#include <caf/send.hpp>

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
  running(const endpoint_place& place, endpoint_setup setup) {
    if (place.host) configure_host(config, place.shared->options.hosts, *place.host);
    config.set("scheduler.policy", caf::atom("sharing"));
    config.set("scheduler.max-threads", std::size_t{place.host ? 2U : 1U});
    system.emplace(config);
    if (place.host) {
      spawn_with_couriers(place, std::move(setup));
    } else {
      actor = system->spawn<endpoint_actor>(std::move(setup), nullptr, nullptr,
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
    hosts.emplace(*system, wires, place.host, [&](std::shared_ptr<std::promise<farewell>> over) {
      actor = system->spawn<endpoint_actor>(std::move(setup), std::shared_ptr<const wiring>(wires),
                                            place.host->on_news, std::move(over));
      return caf::actor_cast<muster_handle>(actor);
    });
  }

  caf::actor_system_config config;
  std::optional<caf::actor_system> system;
  endpoint_handle actor;
  std::optional<host_actors> hosts;
};

endpoint_driver::endpoint_driver(const endpoint_place& place, std::shared_ptr<call_endpoint> core,
                                 host_activity activity,
                                 std::function<void(call_effects&)> on_effects)
    : running_(std::make_unique<running>(
          place, endpoint_setup{std::move(core), activity, std::move(on_effects)})) {
  if (running_->hosts) running_->hosts->open();
  // This thread keeps a reference to the system, for which another that destroys it would wait.
  caf::logger::set_current_actor_system(nullptr);
}

endpoint_driver::~endpoint_driver() = default;

void endpoint_driver::post(call_message message) const {
  caf::anon_send(running_->actor, call_event::local{std::move(message)});
}

}  // namespace starling::actors
