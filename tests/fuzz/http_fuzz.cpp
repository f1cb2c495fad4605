// Any bytes as a request, which goes through the guard and is read as a form, and as a response.

#include "tests/fuzz/require.hpp"
#include "transports/http/guard.hpp"
#include "transports/http/multipart.hpp"
#include "transports/http/wire_format.hpp"

namespace {

using namespace starling::transports;

constexpr std::size_t body_bytes_max = 1000;

void read_request(std::string bytes) {
  http_request_parser parser(body_bytes_max);
  auto request = parser.read_head(bytes);
  if (!request) return;
  require(request->path.find('?') == std::string::npos);
  http_session session{"peer"};
  request->session = &session;
  http_guard("secret", 1).admit(*request, http_guard::access::token, {});
  require(request->field("authorization").ends_with(" secret"));
  request->body = parser.read_body(bytes).value_or("");
  require(request->body.size() <= body_bytes_max);
  require(form_parts(*request).size() <= 8);
}

void read_response(std::string bytes) {
  const auto response = http_response_parser(body_bytes_max).read(bytes, true);
  require(!response || response->body.size() <= body_bytes_max);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  for (const auto read : {read_request, read_response}) {
    try {
      read(std::string(data, data + size));
    } catch (const http_error& error) {
      require(error.status / 100 == 4 || error.status == 505);
    }
  }
  return 0;
}
