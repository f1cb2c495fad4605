#pragma once

#include <cstddef>
#include <string_view>

#include "aggregation/rule.hpp"

namespace starling::aggregation {

/// Per coordinate, the plain mean of what is left without the f largest and the f smallest values.
/// Does not look at weights and cannot tell who lied.
///
/// Shape:  n contributions of d parameters in, d out.
/// Errors: too_few_contributions unless n >= 2 f + 1; dimensions_differ.
/// Cost:   O(d n log² n) time, O(n) memory besides the result.
/// Paper:  Yin et al., "Byzantine-robust distributed learning", ICML 2018.
class trimmed_mean : public rule {
 public:
  [[nodiscard]] std::string_view name() const override { return "trimmed_mean"; }
  [[nodiscard]] rule_traits traits() const override {
    return {.updates_to_compare = 3,
            .needs_byzantine = true,
            .marks = mark_use::ranked,
            .needs_doubles = false};
  }
  [[nodiscard]] std::size_t contributions_min(std::size_t byzantine) const override {
    return 2 * byzantine + 1;
  }
  [[nodiscard]] bool works_by_coordinate() const override { return true; }
  messages::result<messages::combination, rule_error> decide(gathering& heard) override;
};

}  // namespace starling::aggregation
