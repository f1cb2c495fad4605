#include "actors/workloads/script/gpu_shares.hpp"

#include <doctest/doctest.h>

using starling::actors::gpu_shares;
using starling::actors::gpus_in;

TEST_CASE("GPUs are divided evenly, and each rank gets one") {
  using words = std::vector<std::string>;
  CHECK(gpus_in("2, GPU-a,-1,3") == words{"2", "GPU-a"});
  CHECK(gpus_in("").empty());
  CHECK(gpu_shares(gpus_in("0,1,2,3,4"), 2, 1) == words{"0,1", "2,3"});
  CHECK(gpu_shares(gpus_in("0,1"), 3, 1) == words{"0", "1", "0"});
  CHECK(gpu_shares(gpus_in("0,1,2,3"), 3, 2) == words{"0,1", "2,3", "0,1"});
  CHECK(gpu_shares(gpus_in("5"), 2, 2) == words{"5", "5"});
}
