#include <algorithm>
#include <cstdint>

#include "tests/fuzz/require.hpp"
#include "transports/radio/mqtt_format.hpp"

using namespace starling::transports;
using starling::link::network_server;

/// Any message from a network server gives at most one whole frame, or a short printable error.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view message(reinterpret_cast<const char*>(data), size);
  for (const auto server : {network_server::chirpstack, network_server::things_stack}) {
    mqtt_format format({false, "broker", 1883, "a/devices/0102030405060708"},
                       {.network_server = server});
    for (const auto& topic : {format.uplink_topic(), format.error_topic()}) {
      const auto bytes = format.decode(topic, message);
      if (bytes) {
        require(bytes->empty() || format.encode(*bytes).size() == 1);
      } else {
        require(!bytes.error().empty() && bytes.error().size() < 500);
        require(std::ranges::all_of(bytes.error(), [](char c) { return c >= ' ' && c <= '~'; }));
      }
    }
  }
  return 0;
}
