// An application that spawns functions of each form. Built without optimisation, it has the
// assertions of libstdc++, which CAF 0.17 fails unless Starling corrects it.
#include <atomic>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

#ifndef _GLIBCXX_ASSERTIONS
#error "linking Starling must leave the library's assertions on"
#endif

int main() {
  std::atomic<int> started = 0;
  {
    caf::actor_system_config config;
    caf::actor_system system(config);
    using typed = caf::typed_actor<caf::replies_to<int>::with<int>>;
    const auto answer = [](int number) { return number; };
    system.spawn([&] { ++started; });
    system.spawn([&](caf::event_based_actor*) { ++started; });
    system.spawn([&](caf::blocking_actor*) { ++started; });
    system.spawn([&](int amount) { started += amount; }, 1);
    system.spawn([&]() -> caf::behavior {
      ++started;
      return {answer};
    });
    const auto echo =
        system.spawn([&](typed::pointer) -> typed::behavior_type { return {answer}; });
    const caf::scoped_actor self(system);
    self->request(echo, caf::infinite, 1)
        .receive([&](int amount) { started += amount; }, [](const caf::error&) {});
  }
  return started == 6 ? 0 : 1;
}
