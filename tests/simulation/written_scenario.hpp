#pragma once

#include <string>
#include <vector>

#include "actors/simulator/hosts/simulated_machine.hpp"
#include "actors/simulator/scenario_driver.hpp"
#include "deploy/experiments/simulate/small_swarm_reader.hpp"
#include "messages/text/hexadecimal.hpp"

/// The small swarm with these settings. `hosts`: how many nodes live on hosts a, b and so on.
inline starling::actors::scenario written_scenario(const std::string& settings,
                                                   const std::vector<std::size_t>& hosts = {}) {
  using namespace starling;
  auto o = deploy::small_swarm_reader().read(actors::merge_settings({settings}).value()).value();
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    o.faults.work = std::chrono::milliseconds(50);
    o.hosts.list.push_back({std::string(1 + i / 26, static_cast<char>('a' + i % 26)),
                            "127.0.0.1:" + std::to_string(7600 + i), hosts[i],
                            messages::to_hex(actors::simulated_identity(o.seed, i).id().bytes())});
  }
  return {.options = std::move(o)};
}
