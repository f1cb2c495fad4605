#include <cstdint>

#include "tests/fuzz/require.hpp"
#include "transports/discovery/listener_directory.hpp"

using namespace starling::transports;

/// Any bytes are rejected, or give an announcement that survives encoding and expires in time.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto bytes = std::as_bytes(std::span(data, size));
  const auto message = decode_announcement(bytes);
  if (!message) return 0;
  require(decode_announcement(encode_announcement(*message)) == message);

  const starling::messages::time_point start{};
  listener_directory directory(message->service, 1);
  const auto found = directory.receive(bytes, "192.0.2.1", start).found;
  require(directory.expire(start + announcement::lifetime_max).lost == found);
  return 0;
}
