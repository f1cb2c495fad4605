#pragma once

#include "transports/http/message.hpp"

namespace starling::transports {

/// The parts of multipart/form-data (RFC 7578) by name, as views of the body; at most eight.
/// Throws: http_error.
std::map<std::string, std::string_view> form_parts(const http_request& form);

}  // namespace starling::transports
