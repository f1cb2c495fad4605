#pragma once

namespace starling::programs {

/// The prefix of a component's setting in a file's metadata; `SLOT NAME` follows.
inline constexpr const char* setting_note_prefix = "starling.setting ";

/// Followed by the name of a sum. The entry has a line for each position of the sum's axes.
inline constexpr const char* labels_note_prefix = "starling.labels.";

}  // namespace starling::programs
