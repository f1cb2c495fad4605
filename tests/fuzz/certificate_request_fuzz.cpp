#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "messages/security/certificates/request_driver.hpp"
#include "messages/text/base64.hpp"
#include "messages/text/printable.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling::messages;

namespace {

void check_request(std::string_view text) {
  const auto read = read_certificate_request(text);
  if (!read) {
    require(!read.error().empty() && printable(read.error()) == read.error());
    return;
  }
  const auto again = read_certificate_request(read->pem);
  require(again && again->fingerprint == read->fingerprint && again->peer == read->peer &&
          again->pem == read->pem);
}

}  // namespace

/// Any bytes give a printable error, or a request whose stored form says the same. They are also
/// read as DER, so that mutations get past base64.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);  // NOLINT
  check_request(text);
  check_request("-----BEGIN CERTIFICATE REQUEST-----\n" + encode_base64(text_bytes(text)) +
                "\n-----END CERTIFICATE REQUEST-----\n");
  return 0;
}
