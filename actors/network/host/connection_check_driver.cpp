#include "actors/network/host/connection_check_driver.hpp"

#include <chrono>
#include <map>
#include <thread>

#include "actors/network/host/host_driver.hpp"
#include "actors/network/host/notice_actor.hpp"
#include "actors/network/host/settings/host_counters.hpp"

namespace starling::actors {

std::vector<std::size_t> unreachable_hosts(const std::shared_ptr<const plan>& shared,
                                           const std::shared_ptr<const host_settings>& settings) {
  constexpr auto period = std::chrono::milliseconds(100);
  constexpr int lasting = 10;  // periods in which a rejection would have arrived
  const auto& options = shared->options.hosts;
  const actor_runtime runtime(host_scheduler(2, options, *settings), {});
  const auto wires = std::make_shared<wiring>();
  wires->shared = shared;
  wires->members = std::make_shared<directory>(0);
  host_actors hosts(runtime.system(), wires, settings,
                    notice_exchange{notice_board({shared->options.name})});
  hosts.open();
  std::vector<std::size_t> missing;
  for (std::size_t i = 0; i < options.list.size(); ++i) {
    if (shared->home->speaks_with(i) && !options.list[i].is_seat()) missing.push_back(i);
  }
  std::map<std::size_t, int> connected_for;
  for (auto left = options.start_within; left.count() > 0 && !missing.empty(); left -= period) {
    std::this_thread::sleep_for(period);
    std::erase_if(missing, [&](std::size_t host) {
      auto& periods = connected_for[host];
      periods = shared->between_hosts->each[host].connected != 0 ? periods + 1 : 0;
      return periods == lasting;
    });
  }
  std::this_thread::sleep_for(lasting * period);  // the others may be checking too
  hosts.finish(true);
  hosts.throw_if_failed();
  return missing;
}

}  // namespace starling::actors
