#pragma once

#include <cstddef>
#include <vector>

#include "deploy/experiments/bench/bench.hpp"

namespace starling::deploy {

struct masking_case {
  std::size_t elements = 1'000'000;
  std::size_t neighbours = 9;  ///< The other members of the bucket.
  std::size_t repetitions = 9;
};
/// One member's CPU time to quantise and mask an update, then the size of the masked update.
std::vector<measurement> bench_masking(const masking_case& c);

}  // namespace starling::deploy
