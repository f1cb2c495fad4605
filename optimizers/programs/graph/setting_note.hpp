#pragma once

namespace starling::programs {

/// The prefix of a component's setting in a file's metadata; `SLOT NAME` follows.
inline constexpr const char* setting_note_prefix = "starling.setting ";

}  // namespace starling::programs
