#pragma once

#include <doctest/doctest.h>

#include <future>
#include <string>
#include <vector>

#include "deploy/library/starling.hpp"
#include "deploy/library/state/key_file_driver.hpp"
#include "messages/security/keys.hpp"
#include "tests/support/scratch_folder.hpp"

namespace support {

/// Runs a mesh of two hosts with a node each, which meet in shared memory. `make(swarm, number)`
/// returns the training of a host.
std::vector<starling::run_result> results_of_two_hosts(const auto& make) {
  using namespace starling;
  const scratch_folder folder;
  hosts_options hosts;
  for (const std::string name : {"a", "b"}) {
    const auto seeds = deploy::fresh_seeds();
    REQUIRE(deploy::write_key_files(folder.path() / name, seeds, false).empty());
    const messages::identity keys(seeds.signing, seeds.agreement);
    const auto address = "shm:///" + folder.path().filename().string() + name;
    hosts.list.push_back({name, address, 1, messages::to_hex(keys.id().bytes())});
  }
  const auto both = swarm_builder().nodes(2).topology(topology::mesh{}).hosts(hosts).build();
  const auto run = [&](std::size_t number) {
    const auto& name = hosts.list[number].name;
    return make(both, number)
        .threads(1)
        .as_host(name, {.key = (folder.path() / name).string()})
        .run();
  };
  auto first = std::async(std::launch::async, run, 0U);
  auto second = run(1);
  return {first.get(), std::move(second)};
}

}  // namespace support
