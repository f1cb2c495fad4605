// The bytes of a KISS modem, and of a transparent one, on their way to the stations of a gateway.

#include <utility>

#include "tests/fuzz/require.hpp"
#include "transports/radio/modem.hpp"

namespace {

struct recorded_pipe final : starling::transports::byte_pipe {
  std::vector<std::byte> bytes;
  void write(std::span<const std::byte> /*bytes*/) override {}
  std::vector<std::byte> read() override { return std::exchange(bytes, {}); }
};

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace starling::transports;
  const auto input = std::as_bytes(std::span(data, size));
  kiss_reader reader;
  for (const auto next : input) {
    if (!reader.take(next)) continue;
    kiss_reader again;
    bool is_whole = false;
    for (const auto b : kiss_frame(reader.packet())) is_whole = again.take(b);
    require(is_whole && std::ranges::equal(again.packet(), reader.packet()));
  }
  for (const auto kind :
       {starling::link::modem_kind::kiss, starling::link::modem_kind::transparent}) {
    auto pipe = std::make_unique<recorded_pipe>();
    pipe->bytes.assign(input.begin(), input.end());
    line_modem gateway(packet_line(std::move(pipe), kind));
    gateway.add_station({2});
    gateway.add_station({4});
    for (const auto& packet : gateway.receive(0, {}))
      require(packet.address.value().value == 3 && packet.bytes.size() <= reader.packet_bytes_max);
  }
  return 0;
}
