#pragma once

#include <vector>

#include "actors/core/compatibility/table.hpp"

namespace starling::actors::features {

/// Adds the settings with which a private run would reveal more than its epsilon says.
void reject_with_privacy(std::vector<incompatibility>& rows);
/// Adds the settings that have no effect in a private run, or in one of its units.
void warn_with_privacy(std::vector<incompatibility>& rows);

}  // namespace starling::actors::features
