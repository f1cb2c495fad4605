#pragma once

#include <algorithm>
#include <optional>
#include <tuple>
#include <vector>

#include "messages/types/strong.hpp"

namespace starling::actors {

/// How far others are, as heard since the last deadline, once one has passed.
class life_signs {
 public:
  void add(messages::node_id from, messages::round_number round) {
    if (furthest_of(from) < round) all_.push_back({from, round});
  }
  void clear() { all_.clear(); }
  /// None: nothing was heard of it.
  [[nodiscard]] std::optional<messages::round_number> furthest_of(messages::node_id peer) const {
    std::optional<messages::round_number> furthest;
    for (const auto& sign : all_) {
      if (sign.from == peer) furthest = std::max(furthest.value_or(sign.round), sign.round);
    }
    return furthest;
  }

  /// What a snapshot holds of it; see actors/core/checkpoint/archive.hpp.
  static auto saved_fields(auto& self) { return std::tie(self.all_); }

 private:
  struct heard {
    messages::node_id from;
    messages::round_number round;

    static auto saved_fields(auto& self) { return std::tie(self.from, self.round); }
  };
  std::vector<heard> all_;
};

}  // namespace starling::actors
