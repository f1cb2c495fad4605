#pragma once

#include <optional>
#include <string_view>

#include "actors/jobs/format/json_text.hpp"
#include "actors/jobs/scheduler/interface/records.hpp"

// How workers and their assignments are written.

namespace starling::actors {

/// {"name", "free_mb", "cpu_percent", "load", "capabilities"}
json_value telemetry_json(const messages::worker_telemetry& telemetry);
/// Reads that; "name" and "load" are optional. It does not check ranges.
///
/// Throws: job_error (invalid).
messages::worker_telemetry telemetry_from(const json_value& object);

/// Nothing for a state that is not stored.
std::optional<std::string_view> stored_name(assignment_state state);
/// Throws: job_error (failed) for a name that no stored state has.
void from_name(std::string_view name, assignment_state& into);

/// Throws: job_error (invalid) unless the text is 64 hexadecimal digits.
messages::peer_id peer_id_from(std::string_view text);

}  // namespace starling::actors
