#pragma once

#include <cstddef>
#include <string_view>

#include "aggregation/rule.hpp"

namespace starling::aggregation {

/// The mean, weighted by what each contribution weighs. One liar moves it anywhere: the rule to
/// compare others with.
///
/// Shape:  n contributions of d parameters in, d out.
/// Errors: too_few_contributions when none has weight; dimensions_differ.
/// Cost:   O(n d) time, O(n) memory besides the result.
/// Paper:  McMahan et al., "Communication-efficient learning of deep networks from decentralized
///         data", AISTATS 2017.
class mean : public rule {
 public:
  [[nodiscard]] std::string_view name() const override { return "mean"; }
  [[nodiscard]] rule_traits traits() const override {
    return {.unbounded = true,
            .uses_byzantine = false,
            .is_plain_mean = true,
            .marks = mark_use::averaged,
            .needs_doubles = false};
  }
  [[nodiscard]] bool uses_weights() const override { return true; }
  [[nodiscard]] std::size_t contributions_min(std::size_t /*byzantine*/) const override {
    return 1;
  }
  [[nodiscard]] bool works_by_coordinate() const override { return true; }
  messages::result<messages::combination, rule_error> decide(gathering& heard) override;
};

}  // namespace starling::aggregation
