#include "actors/network/membership/host_report.hpp"

#include <algorithm>
#include <functional>

#include "messages/codec/decode.hpp"
#include "messages/codec/encode.hpp"
#include "messages/codec/encoded_size.hpp"

namespace starling::actors {

std::vector<std::uint8_t> encode_host_report(const host_report& report) {
  std::vector<std::uint8_t> bytes(messages::encoded_size(report));
  static_cast<void>(messages::encode(report, std::as_writable_bytes(std::span(bytes))));
  return bytes;
}

std::optional<host_report> decode_host_report(std::span<const std::uint8_t> bytes,
                                              std::size_t hosts) {
  constexpr std::size_t bytes_max = std::size_t{1} << 16U;
  constexpr std::size_t label_bytes_max = 100;
  if (bytes.size() > bytes_max) return std::nullopt;
  auto report = messages::decode<host_report>(std::as_bytes(bytes));
  if (!report || report->stored_list.size() > label_bytes_max) return std::nullopt;
  for (const auto* list : {&report->unreachable, &report->awaited, &report->moved}) {
    const bool ascends = std::ranges::adjacent_find(*list, std::greater_equal()) == list->end();
    if (!ascends || (!list->empty() && list->back() >= hosts)) return std::nullopt;
  }
  return *std::move(report);
}

}  // namespace starling::actors
