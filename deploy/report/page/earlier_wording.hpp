#pragma once

#include <string>

namespace starling::deploy {

/// Replaces the captions of release 0.2.0 by the present ones, so that a page which that release
/// has redrawn still verifies. Whoever rewords the report adds the phrase here.
[[nodiscard]] std::string in_present_wording(std::string page);

}  // namespace starling::deploy
