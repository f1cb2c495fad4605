#include <cstdint>
#include <span>
#include <variant>

#include "actors/program/member/protected_sums.hpp"
#include "actors/program/site/approval.hpp"
#include "actors/program/wire/packet_stream.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling;

/// Any bytes give a stream item, a stop notice, a saved part or none, and never an approval. As
/// packets, they give a fault or items that are no longer than themselves.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  auto bytes = std::as_bytes(std::span(data, size));
  if (const auto item = programs::decode_item(bytes)) {
    require(programs::decode_item(programs::encode_item(*item)).has_value());
    if (const auto* summands = std::get_if<programs::masked_item>(&*item)) {
      programs::masked_totals totals(2);
      const bool accepted = static_cast<bool>(totals.add(0, *summands));
      require(!totals.add(0, *summands));
      const auto all = totals.add(1, *summands);
      require(accepted ? all && all->size() == 2 : !all);
    }
  }
  static_cast<void>(programs::decode_stop(bytes));
  static_cast<void>(programs::decode_saved_part(bytes));
  require(!programs::check_approval(bytes, {}, {}, {}));
  programs::packet_stream stream(std::chrono::seconds(1));
  stream.send({});
  while (bytes.size() >= 3) {  // sequence, acknowledgement, length, payload
    const auto payload = bytes.subspan(3, std::min(std::size_t(bytes[2]), bytes.size() - 3));
    static_cast<void>(stream.flush({}));
    const messages::program_packet packet{
        {}, std::uint64_t(bytes[0]), std::uint64_t(bytes[1]), messages::shared_bytes(payload)};
    if (stream.receive(packet, {})) break;
    while (const auto item = stream.take_item()) require(item->size() < size);
    bytes = bytes.subspan(3 + payload.size());
  }
  return 0;
}
