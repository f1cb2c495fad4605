#pragma once

#include <optional>

#include "actors/core/plan/plan.hpp"

namespace starling::actors {

/// The name of the note that says which nodes a host's checkpoint holds: "FIRST COUNT NODES".
inline constexpr const char* own_nodes_note = "own nodes";

[[nodiscard]] std::string own_nodes_text(const swarm_options& options, const std::string& host);

/// The checkpoint of a host, for the same run after other hosts were added or removed: its members
/// keep their states under their new numbers. None where its own nodes have changed too.
[[nodiscard]] std::optional<checkpoint> with_other_hosts(const checkpoint& from,
                                                         const swarm_options& options);

}  // namespace starling::actors
