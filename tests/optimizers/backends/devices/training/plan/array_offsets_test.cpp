#include "optimizers/backends/devices/training/plan/array_offsets.hpp"

#include <doctest/doctest.h>

#include <vector>

using namespace starling::optimizers::devices;

TEST_CASE("arrays share memory only if no launch lies in the lives of both") {
  const std::vector<array_lifetime> arrays{{.size = 4, .first = 0, .last = 1},
                                           {.size = 8, .first = 1, .last = 3},
                                           {.size = 6, .first = 2, .last = 3},
                                           {.size = 3, .first = 2, .last = 2},
                                           {.size = 20, .first = 4, .last = 4}};
  CHECK(array_offsets(arrays) == std::vector<std::size_t>{0, 4, 12, 0, 0});
}
