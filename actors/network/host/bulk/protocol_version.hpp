#pragma once

#include <cstddef>
#include <string_view>

#include "messages/vocabulary/host_messages.hpp"

// A host counts a message that it cannot decode as an offence, so messages of version 2 go only to
// hosts that show its capability.

namespace starling::actors {

/// In the registration of a host that speaks `host_protocol::v2`.
inline constexpr std::string_view protocol_v2_capability = "protocol.2";

/// How many alternatives of `messages::content` version 1 has.
inline constexpr std::size_t v1_content_kinds = 11;

/// Whether only version 2 has this kind of message between nodes.
inline bool needs_v2(const messages::content& what) {
  return what.index() >= v1_content_kinds;
}

}  // namespace starling::actors
