#include <cstdint>
#include <string_view>

#include "actors/network/peer/interface/peer_ticket.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling;

/// Any text gives a ticket or a sentence, and a ticket's own text gives the same ticket.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto read =
      actors::parse_peer_ticket(std::string_view(reinterpret_cast<const char*>(data), size));
  if (!read) {
    require(!read.error().empty());
    return 0;
  }
  const auto again = actors::parse_peer_ticket(actors::to_text(*read));
  require(again && again->secret == read->secret && again->invitation == read->invitation);
  return 0;
}
