#pragma once

#include <utility>

#include "deploy/experiments/sweep/sweep_results.hpp"
#include "tests/deploy/report/sample_run.hpp"

namespace starling::deploy::testing {

/// Two keys of two values; the third run has the least loss, the second one no result.
inline sweep sample_sweep() {
  sweep s{
      "digits", {{"strategy.learning_rate", {"0.1", "1"}}, {"data.label", {"a,b", "\"c\""}}}, {}};
  const auto all = combinations(s.over);
  for (std::size_t i = 0; i < all->size(); ++i) {
    s.runs.push_back({(*all)[i], std::to_string(i + 1)});
    if (i == 1) continue;
    s.runs.back().found = sample_run(5 + i);
    s.runs.back().found->result.loss = i == 2 ? 0.125 : 0.5 + static_cast<double>(i);
  }
  s.runs[1].why = "no data there";
  return s;
}

}  // namespace starling::deploy::testing
