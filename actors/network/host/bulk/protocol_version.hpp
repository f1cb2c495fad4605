#pragma once

#include <cstddef>
#include <string_view>

#include "messages/vocabulary/host_messages.hpp"

namespace starling::actors {

/// In the registration of every host since release 0.2.0.
inline constexpr std::string_view protocol_v2_capability = "protocol.2";

/// Whether it carries or asks for a shard or a range, as all kinds from index 11 on do.
inline bool is_about_part(const messages::content& what) {
  constexpr std::size_t first_kind = 11;
  return what.index() >= first_kind;
}

}  // namespace starling::actors
