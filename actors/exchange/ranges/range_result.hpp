#pragma once

#include <cstddef>
#include <tuple>
#include <vector>

#include "actors/core/jury/jury.hpp"
#include "actors/exchange/ranges/range_layout.hpp"

namespace starling::actors {

/// Puts the results of a rule for each range together into its result for the whole update.
class range_result {
 public:
  /// `part`: the successful result for range `index`. Ranges are added in order, from 0 on.
  void add(const range_layout& layout, std::size_t index, jury::verdict part);
  /// After the last range. Each member's share is its mean over the ranges, weighted by their size.
  [[nodiscard]] jury::verdict take();

  /// What a snapshot holds of it; see actors/core/checkpoint/archive.hpp.
  static auto saved_fields(auto& self) {
    return std::tie(self.combined_, self.refused_, self.counted_, self.counted_elements_);
  }

 private:
  void add_shares(std::vector<counted_proposal> part, std::size_t elements);

  messages::combination combined_;
  std::vector<refused_proposal> refused_;
  std::vector<counted_proposal> counted_;
  std::size_t counted_elements_ = 0;
};

}  // namespace starling::actors
