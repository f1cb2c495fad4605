#pragma once

namespace starling::programs {

/// The prefix of a component's setting in a file's metadata; `SLOT NAME` follows.
inline constexpr const char* setting_note_prefix = "starling.setting ";

/// Followed by the name of a sum. The entry has a line for each position of the sum's axes.
inline constexpr const char* labels_note_prefix = "starling.labels.";

/// Followed by the prefix of an analysis's names. A site whose policy would stop the run withdraws
/// from that analysis instead. With the entry `sits_out_note`, so does one that has no row for it.
inline constexpr const char* analysis_note_prefix = "starling.analysis ";
inline constexpr const char* sits_out_note = "sites may sit out";

/// After an analysis's prefix, an output of the centre: 1 for each site that has withdrawn.
inline constexpr const char* withdrawals_output = "withdrawals";

/// The data dictionary of a study.
inline constexpr const char* variables_note = "starling.option.variables";

}  // namespace starling::programs
