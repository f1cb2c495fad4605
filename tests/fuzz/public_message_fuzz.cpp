#include <cstdint>
#include <span>

#include "deploy/embedding/swarm_actor.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling;

namespace {

template <class Message>
void read_and_write(std::span<const std::byte> bytes) {
  const auto read = decode_message<Message>(bytes);
  if (!read) return;
  const auto written = encode_message(*read);
  const auto again = decode_message<Message>(written);
  require(again && encode_message(*again) == written);
}

}  // namespace

/// Any bytes are a message or a refusal, and a message is written as bytes that are read alike.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto bytes = std::as_bytes(std::span(data, size));
  read_and_write<swarm_event::finished>(bytes);
  read_and_write<swarm_event::round_closed>(bytes);
  read_and_write<trainer_request::fit>(bytes);
  read_and_write<fit_result>(bytes);
  return 0;
}
