#pragma once

#include <cstddef>
#include <string>

#include "actors/core/compatibility/swarm_facts.hpp"
#include "actors/core/swarm/prepare.hpp"

namespace starling::sample_swarms {

inline swarm_options of(std::size_t nodes, const topology::options& links) {
  swarm_options options;
  options.nodes = nodes;
  options.topology = links;
  options.data = dataset::digits{.samples = 100, .side = 4};
  options.model = model::mlp{{16, 8, 10}};
  return options;
}

/// One node on each host; a star also gets a coordinator, which is the first host.
inline swarm_options on_hosts(swarm_options options) {
  if (std::holds_alternative<topology::star>(options.topology)) {
    options.hosts.list.push_back(
        {.name = "root", .address = {}, .nodes = 0, .role = host_role::coordinator});
  }
  for (std::size_t i = 0; i < options.nodes; ++i) {
    options.hosts.list.push_back({.name = "host-" + std::to_string(i), .address = {}});
  }
  return options;
}

inline actors::plan planned(const swarm_options& options) {
  return actors::plan_swarm(options, {}, {});
}

}  // namespace starling::sample_swarms
