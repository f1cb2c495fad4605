#include "deploy/server/api/posted_job.hpp"

#include "transports/http/multipart.hpp"

namespace starling::deploy {

namespace {

job job_in_text(std::string_view text) {
  auto object = parse_object(text);
  expect_keys(object, actors::job_keys());  // job_from checks them too, but suggests none
  return actors::job_from(std::move(object));
}

}  // namespace

job posted_job(const http_request& request) {
  if (!request.field("content-type").starts_with("multipart/form-data"))
    return job_in_text(request.body);
  auto parts = transports::form_parts(request);
  auto made = parts.contains("metadata") ? job_in_text(parts["metadata"]) : job();
  parts.erase("metadata");
  for (const auto& [name, bytes] : parts) {
    if (name != "wasm" && name != "input")
      throw http_error(400, "invalid", name + ": unknown part (accepted: wasm, metadata, input)");
    auto& into = name == "wasm" ? made.wasm : made.input;
    if (!into.empty()) throw http_error(400, "invalid", name + " is in metadata, too");
    into = bytes;
  }
  return made;
}

}  // namespace starling::deploy
