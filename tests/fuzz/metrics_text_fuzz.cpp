#include <cstddef>
#include <cstdint>
#include <string_view>

#include "deploy/fleet/status/metrics_text.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling::deploy;

/// Any answer has a body or a sentence why not; any body gives figures up to a number, or a
/// sentence.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);  // NOLINT
  if (const auto body = http_body(std::string(bytes))) {
    require(body->size() < bytes.size());
  } else {
    require(!body.error().empty());
  }
  if (const auto figures = read_metrics(bytes)) {
    require(figures->size() <= samples_max);
  } else {
    require(!figures.error().empty());
  }
  return 0;
}
