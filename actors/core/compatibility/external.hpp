#pragma once

#include <vector>

#include "actors/core/compatibility/table.hpp"

/// The rows of the compatibility table that concern members which train outside the library:
/// clients and learners of the program's own, and firmware agents.
namespace starling::actors::features {

void reject_with_clients(std::vector<incompatibility>& rows);
void warn_with_clients(std::vector<incompatibility>& rows);
void warn_with_agents(std::vector<incompatibility>& rows);

}  // namespace starling::actors::features
