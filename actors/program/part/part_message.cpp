#include "actors/program/part/part_message.hpp"

#include <array>

#include "actors/program/roles/saved_values.hpp"
#include "optimizers/programs/graph/nodes.hpp"

namespace starling::programs {

namespace {

constexpr std::uint8_t part_message_version = 1;

void exchange_part_message(optimizers::state& saved, part_message& message) {
  auto version = part_message_version;
  saved.exchange(version);
  saved.exchange(message.kind);
  exchange_values(saved, message.exchange, message.iteration, message.slot);
  const auto count = exchange_count(saved, message.values.size());
  if (saved.reading() &&
      (version != part_message_version || message.kind > message_kind::withdrawal ||
       count > bundle_values_max || message.slot.size() > name_bytes_max)) {
    return saved.refuse();
  }
  message.values.resize(count);
  for (auto& each : message.values) {
    exchange_values(saved, each.name, each.numbers);
    if (saved.reading() && each.name.size() > name_bytes_max) return saved.refuse();
  }
}

}  // namespace

std::string_view to_string(message_kind kind) {
  constexpr std::array names{"broadcast", "sum",  "combine",   "send",
                             "protocol",  "stop", "withdrawal"};
  return names.at(static_cast<std::size_t>(kind));
}

std::size_t part_message::numbers() const {
  std::size_t count = 0;
  for (const auto& each : values) count += each.numbers.size();
  return count;
}

std::vector<std::byte> encode_message(part_message message) {
  optimizers::state saved;
  exchange_part_message(saved, message);
  return saved.written();
}

std::optional<part_message> decode_message(std::span<const std::byte> bytes) {
  optimizers::state saved(std::vector<std::byte>(bytes.begin(), bytes.end()));
  part_message message;
  exchange_part_message(saved, message);
  if (saved.broken()) return std::nullopt;
  return message;
}

}  // namespace starling::programs
