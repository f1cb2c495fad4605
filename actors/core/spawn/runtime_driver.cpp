#include "actors/core/spawn/runtime_driver.hpp"

#include <caf/actor_registry.hpp>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>

#include "actors/core/spawn/owned_actor.hpp"
#include "actors/core/spawn/thread_check_driver.hpp"
#include "messages/threads/thread_driver.hpp"

namespace starling::actors {

namespace {

std::unique_ptr<caf::actor_system_config> system_config(const runtime_options& scheduler) {
  auto config = std::make_unique<caf::actor_system_config>();
  if (scheduler.add_remoting) scheduler.add_remoting(*config);
  if (scheduler.threads == 0) {
    config->set("scheduler.policy", caf::atom("testing"));
    return config;
  }
  // Work sharing, not stealing: CAF's stealing walks the victim's whole queue, which takes for
  // ever with 100,000 actors in it, and an idle worker sleeps up to 10 ms before it looks again.
  config->set("scheduler.policy", caf::atom("sharing"));
  config->set("scheduler.max-threads", scheduler.threads);
  if (scheduler.messages_per_turn > 0)
    config->set("scheduler.max-throughput", scheduler.messages_per_turn);
  const std::size_t caf_service_threads = scheduler.add_remoting ? 4 : 2;
  require_threads(scheduler.threads + caf_service_threads);
  return config;
}

}  // namespace

actor_runtime::actor_runtime(const runtime_options& scheduler, owner_options owner)
    : config_(system_config(scheduler)),
      system_(std::make_unique<caf::actor_system>(*config_)),
      owner_(*system_, std::move(owner)) {
  forget_actor_system();
}

actor_runtime::~actor_runtime() = default;

void start_thread_in(caf::actor_system& system, std::function<void()> body) {
  // The first count keeps the scheduler running, and the second the system's memory.
  system.registry().inc_running();
  system.inc_detached_threads();
  std::shared_ptr<caf::actor_system> awaited(&system, [](caf::actor_system* waiting) {
    forget_actor_system();
    waiting->registry().dec_running();
    waiting->dec_detached_threads();
  });
  messages::start_process_thread(
      [](const std::exception_ptr& /*problem*/) { return messages::after_failure::end; },
      [awaited = std::move(awaited), body = std::move(body)]() mutable {
        awaited->thread_started();
        std::exchange(body, nullptr)();
        awaited->thread_terminates();
      });
}

}  // namespace starling::actors
