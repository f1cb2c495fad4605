#pragma once

#include <string_view>

namespace starling::optimizers {

/// Whether a text is a full name that begins with a title or a common given name, as "Dr. Okafor",
/// "Elif Wojcik" and "WOJCIK, Elif" do, but not "New York" or "North America".
bool names_a_person(std::string_view text);

}  // namespace starling::optimizers
