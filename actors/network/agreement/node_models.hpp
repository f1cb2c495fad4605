#pragma once

#include <deque>
#include <span>
#include <vector>

#include "actors/core/plan/plan.hpp"

namespace starling::actors {

// What `hosts.agree_on_model` passes between peers: the final models of a host's nodes, one after
// the other in a *bundle*.

/// `models` have one size.
messages::tensor bundle_of(std::span<const messages::tensor> models);

/// Appends the finite ones of the `count` models in `bundle`.
void unpack_bundle(const messages::tensor& bundle, std::size_t count,
                   std::vector<messages::tensor>& into);

/// By host: whether a node of it exchanges updates with one of this host. Without nodes here, all.
std::vector<bool> neighbour_hosts(const plan& run);

/// Orders `sources` by their distance to `owner` along `links`.
void prefer_nearer(const std::vector<std::vector<std::size_t>>& links, std::size_t owner,
                   std::deque<std::size_t>& sources);

}  // namespace starling::actors
