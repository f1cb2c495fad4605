#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "messages/types/strong.hpp"
#include "optimizers/programs/graph/tensor_type.hpp"

namespace starling::programs {

/// A bare trigger has a tensor without numbers.
struct named_value {
  std::string name{};
  tensor numbers{};
};

enum class message_kind : std::uint8_t {
  broadcast,
  sum,       ///< Every value is a summand, and nothing else in the message depends on the site.
  combine,   ///< A value and its sample count.
  send,      ///< Also what `collect` and `scatter` record.
  protocol,  ///< A protocol's own message, for the component in `slot`.
  stop,      ///< The centre has run `Stop`.
  /// The site sends zeros for the analysis whose prefix is in `slot`. `iteration` is a
  /// `withdrawal`.
  withdrawal
};
std::string_view to_string(message_kind kind);

/// What one part sends to another: up to `bundle_values_max` values.
struct part_message {
  messages::node_id from{};
  messages::node_id to{};
  message_kind kind = message_kind::send;
  std::uint64_t exchange = 0;   ///< The number that the compiler gave the exchange.
  std::uint64_t iteration = 0;  ///< How often this exchange has run before.
  std::string slot{};
  std::vector<named_value> values{};
  /// With `install_settings::total_cell`, and never encoded: the rows behind each cell of what the
  /// values depend on. The site's own policy exempts a cell whose count has a minus sign.
  std::vector<named_value> cells{};

  [[nodiscard]] std::size_t numbers() const;
};

/// The bytes of docs/reference/programs/engine.md. They leave out `from` and `to`: the receiver
/// sets these from the authenticated link.
std::vector<std::byte> encode_message(part_message message);
/// Any bytes give a message or none, and take at most 10 times their size plus 100 KB of memory.
std::optional<part_message> decode_message(std::span<const std::byte> bytes);

}  // namespace starling::programs
