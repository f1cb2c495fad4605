#include <cstdint>

#include "actors/knowledge/agent/agent_messages.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling::knowledge;

/// Any bytes give a message or nothing, and a message's own bytes give the same message.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto read = decode_agent_message(std::as_bytes(std::span(data, size)));
  if (!read) return 0;
  const auto bytes = encode_agent_message(*read);
  const auto again = decode_agent_message(bytes);
  require(again && encode_agent_message(*again) == bytes);
  return 0;
}
