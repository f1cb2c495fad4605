#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "messages/types/strong.hpp"

namespace starling::programs {

struct site_address {
  std::string name{};
  messages::node_id peer{};
};

/// The peers that run a program. Every peer must be given the same roster.
struct roster {
  messages::node_id centre{};
  /// In the order of the sites axis, which is also the order in which sums are added.
  std::vector<site_address> sites{};

  /// The position of the first site that this peer runs.
  [[nodiscard]] std::optional<std::size_t> site_of(messages::node_id peer) const {
    for (std::size_t i = 0; i < sites.size(); ++i) {
      if (sites[i].peer == peer) return i;
    }
    return std::nullopt;
  }
};

}  // namespace starling::programs
