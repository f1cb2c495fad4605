#pragma once

#include "transports/http/message.hpp"

namespace starling::deploy {

/// The parts of multipart/form-data (RFC 7578) by name, as views of the body; at most eight.
/// Throws: web_refusal.
std::map<std::string, std::string_view> form_parts(const web_request& form);

}  // namespace starling::deploy
