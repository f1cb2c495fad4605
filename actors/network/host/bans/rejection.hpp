#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "messages/vocabulary/host_messages.hpp"

namespace starling::actors {

/// Why a host ends the connection with a peer that has proved its key.
struct rejection {
  enum class kind : std::uint8_t { banned, not_attested, too_many_peers, other_settings };
  static constexpr std::size_t detail_max = 200;  ///< Bytes.

  kind why = kind::banned;
  std::string detail{};

  friend bool operator==(const rejection&, const rejection&) = default;
};

/// A rejection travels as a posting without a key. The detail is cut to `detail_max`.
messages::posting to_posting(const rejection& what);
/// None for any other posting. Control characters in the detail become '?'.
std::optional<rejection> rejection_in(const messages::posting& what);

/// For the log of the rejected host, after the name of the other: "has banned this host".
std::string to_string(const rejection& what);

}  // namespace starling::actors
