#pragma once

#include <vector>

#include "actors/core/plan/plan.hpp"

namespace starling::actors {

/// Whether a member of this host can exchange messages with `peer` now, as far as this host has
/// seen itself.
[[nodiscard]] bool is_within_reach(const plan& run, messages::node_id peer);

/// The nodes that `self` hears in `round` in place of sources whose hosts are gone, one for each
/// if there are enough. It looks beyond each lost source, at the nodes that this one would have
/// heard: so a ring closes, and any other graph bridges the gap.
[[nodiscard]] std::vector<messages::node_id> substitutes_of(const plan& run, messages::node_id self,
                                                            messages::round_number round);

/// The nodes that `self` may ask for the state, the preferred one first. They are spread over the
/// hosts, since the nodes of one host lose their states together.
[[nodiscard]] std::vector<messages::node_id> state_holders(const plan& run, messages::node_id self);

/// Whether the hosts that are there would lack sites or a majority without this one.
[[nodiscard]] bool is_needed_by_others(const plan& run);

}  // namespace starling::actors
