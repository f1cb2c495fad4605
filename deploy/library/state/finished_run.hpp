#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "actors/core/plan/swarm_options.hpp"

namespace starling::deploy {

/// Whether an earlier start has taken this run to its end, and if so, a sentence that says so.
///
/// It has where `report` is that of the same swarm, with the same stopping conditions, and says
/// that it ended by one of them or because the other hosts had finished; or where `checkpoint` is
/// of the last round.
std::optional<std::string> finished_before(const swarm_options& options,
                                           const std::optional<std::string>& report,
                                           const std::optional<std::string>& checkpoint);

}  // namespace starling::deploy
