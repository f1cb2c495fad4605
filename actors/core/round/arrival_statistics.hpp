#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <tuple>

#include "messages/types/time.hpp"

namespace starling::actors {

/// How long proposals took lately: median and median absolute deviation of the last `window`
/// delays.
class arrival_statistics {
 public:
  static constexpr std::size_t window = 64;

  void add(messages::duration delay);
  /// median + deviations · MAD; none before the first delay.
  [[nodiscard]] std::optional<messages::duration> bound(double deviations) const;

  /// What a snapshot holds of it; see actors/core/checkpoint/archive.hpp.
  static auto saved_fields(auto& self) { return std::tie(self.delays_, self.added_); }

 private:
  std::array<messages::duration, window> delays_{};
  std::size_t added_ = 0;
};

}  // namespace starling::actors
