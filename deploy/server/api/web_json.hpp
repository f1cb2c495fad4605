#pragma once

#include "actors/jobs/format/signed_document.hpp"
#include "transports/http/message.hpp"

// JSON as the REST API and its clients read, write and sign it. What is wrong is thrown as
// job_error or http_error.

namespace starling::deploy {

using transports::http_body_bytes_max;
using transports::http_error;
using transports::http_request;
using transports::http_response;

using web_json = actors::json_value;
using actors::as_text;
using actors::from_base64;
using actors::job_error;
using actors::parse_object;
using actors::sha256;
using actors::signed_json;
using actors::to_base64;
using actors::verified_json;

inline http_response json_answer(const web_json& value, int status = 200) {
  return {status, as_text(value) + '\n'};
}
/// Refuses an object that has other keys.
void expect_keys(const web_json& object, const std::vector<std::string>& known);
/// The same error, with the HTTP status that the API gives its kind.
http_error to_http_error(const job_error& error);

}  // namespace starling::deploy
