#pragma once

#include <map>
#include <string>

#include "optimizers/core/data/dataset.hpp"
#include "optimizers/options.hpp"

namespace starling::deploy {

/// Rejects tables whose categories or classes give more inputs or outputs than the starting model
/// has. `notes` is its metadata. A host whose own rows have none of them fails as one that another
/// host has stopped, so that a federation names the right site.
///
/// Throws: invalid_swarm.
void require_known_levels(const std::map<std::string, std::string>& notes,
                          const optimizers::data_split& data);

/// A warning if the starting model had another activation than `chosen` states; or else nothing.
///
/// Throws: invalid_swarm, if `chosen` leaves the activation open, and would get another.
std::string check_activation(const std::map<std::string, std::string>& notes,
                             const model::options& chosen, const optimizers::data_split& data);

}  // namespace starling::deploy
