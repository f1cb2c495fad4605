// Pieces, each behind its length, as frames, packets, messages and samples at both ends of a radio.

#include <memory>

#include "actors/edge/gateway/native_agent.hpp"
#include "tests/fuzz/require.hpp"
#include "transports/framing/poller.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace starling;
  const auto device = actors::make_native_agent({.wired = 1});
  actors::agent_memory<64> memory{};
  actors::agent member(memory);
  transports::poller gateway(false);
  gateway.ask({});
  std::array<std::byte, 1004> room{};
  for (auto rest = std::as_bytes(std::span(data, size)); !rest.empty();) {
    const auto piece =
        rest.subspan(1, std::min(std::to_integer<std::size_t>(rest[0]), rest.size() - 1));
    rest = rest.subspan(1 + piece.size());
    device->write(piece);
    write_cobs_frame(transports::line_port::radio, piece, [&](std::byte b) {
      device->write({&b, 1});
    });
    require(gateway.next({51, 47, 4}).packet.size() <= 51);
    gateway.hear(piece);
    if (piece.size() == 3) member.observe(piece);
    require(member.answer(piece, room) > 0);
  }
  return 0;
}
