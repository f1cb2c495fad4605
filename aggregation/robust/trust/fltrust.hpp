#pragma once

#include <cstddef>
#include <string_view>

#include "aggregation/options.hpp"
#include "aggregation/rule.hpp"

namespace starling::aggregation {

/// Believes each contribution as far as its change points where the trusted one's does: all changes
/// are brought to the length of the trusted one and averaged, weighted by their cosine with it
/// where that is positive. The trusted one is only measured against, as the paper's server is: it
/// has no weight itself. Where no cosine is positive the paper's formula is 0 / 0; here the answer
/// is the origin. Does not look at weights. Those without weight are reported outvoted, with their
/// cosine and 0; those with less than full weight clipped, with their cosine and 1.
///
/// Shape:  n contributions of d parameters in, d out; changes are counted from the origin.
/// Errors: nobody_trusted; too_few_contributions when there are none; dimensions_differ.
/// Cost:   O(n d) time; O(n) memory besides the result and a strip of the rows.
/// Paper:  Cao et al., "FLTrust: Byzantine-robust federated learning via trust bootstrapping",
///         NDSS 2021.
class fltrust : public rule {
 public:
  explicit fltrust(const starling::rule::fltrust& /*options*/ = {}) {}

  [[nodiscard]] std::string_view name() const override { return "fltrust"; }
  [[nodiscard]] rule_traits traits() const override {
    return {.updates_to_compare = 2, .compares_directions = true, .uses_byzantine = false};
  }
  [[nodiscard]] std::size_t contributions_min(std::size_t /*byzantine*/) const override {
    return 1;
  }
  [[nodiscard]] bool needs_trusted() const override { return true; }
  messages::result<messages::combination, rule_error> decide(gathering& heard) override;
};

}  // namespace starling::aggregation
