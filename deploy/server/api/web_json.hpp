#pragma once

#include <nlohmann/json.hpp>

#include "messages/security/keys.hpp"
#include "transports/http/message.hpp"

// JSON as the gateway and those who speak with it read, write and sign it. What is wrong is thrown
// as http_error.

namespace starling::deploy {

using transports::http_body_bytes_max;
using transports::http_error;
using transports::http_request;
using transports::http_response;
using web_json = nlohmann::json;

/// An object of at most 16 levels and four million values.
web_json parse_object(std::string_view text);
/// What is no UTF-8 is replaced.
std::string as_text(const web_json& value);
inline http_response json_answer(const web_json& value, int status = 200) {
  return {status, as_text(value) + '\n'};
}
/// Refuses an object that has other keys.
void expect_keys(const web_json& object, const std::vector<std::string>& known);

std::string to_base64(std::string_view bytes);
std::string from_base64(std::string_view text);
/// 64 hexadecimal digits, as `sha256sum` prints them.
std::string sha256(std::string_view bytes);

/// {"statement": its text, "key", "signature"}: Ed25519 over that text, whose "type" keeps it from
/// being taken for anything else.
web_json signed_json(const char* type, web_json statement, const messages::identity& by);
/// The statement, with the peer id of who signed it as "signer".
web_json verified_json(const char* type, const web_json& document);

}  // namespace starling::deploy
