#pragma once

#include <string>
#include <string_view>

#include <nlohmann/json.hpp>

#include "actors/jobs/format/job_error.hpp"

// JSON, base64 and hashes, as job documents use them. Invalid text is thrown as job_error.

namespace starling::actors {

using json_value = nlohmann::json;

/// Reads an object of at most 16 levels and four million values.
json_value parse_object(std::string_view text);
/// The canonical text: sorted keys and no white space. Invalid UTF-8 is replaced.
std::string as_text(const json_value& value);

std::string to_base64(std::string_view bytes);
std::string from_base64(std::string_view text);
/// 64 hexadecimal digits, as `sha256sum` prints them.
std::string sha256(std::string_view bytes);

}  // namespace starling::actors
