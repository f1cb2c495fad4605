#pragma once

#include <string>
#include <vector>

#include "actors/core/compatibility/swarm_facts.hpp"

namespace starling::actors {

/// A warning for each setting in use whose value is accepted, but more likely a typing error than
/// a choice. Each begins with the key, and names the usual range.
std::vector<std::string> unusual_value_warnings(const swarm_facts& facts);

}  // namespace starling::actors
