#include "optimizers/summed_arrays.hpp"

#include <cmath>

#include <doctest/doctest.h>

using namespace starling;

TEST_CASE("arrays are summed only if all parts have them in one shape") {
  const summed_arrays first{{"all", {{2}, {1, 2}}}, {"shape", {{2}, {1, 2}}}, {"one", {{1}, {1}}}};
  const summed_arrays second{{"all", {{2}, {10, 20}}}, {"shape", {{1, 2}, {1, 2}}}};
  std::vector<std::string> left_out;
  CHECK(sum_of({first, second}, left_out) == summed_arrays{{"all", {{2}, {11, 22}}}});
  CHECK(left_out == std::vector<std::string>{"one", "shape"});
}

TEST_CASE("an array has a finite value in each place, and a limit") {
  CHECK(problem_of({{"a", {{2, 1}, {1, 2}}}}).empty());
  for (const summed_array& wrong :
       {summed_array{{3}, {1, 2}}, summed_array{{}, {1}}, summed_array{{0}, {}},
        summed_array{{1}, {std::nan("")}}, summed_array{{4097}, std::vector<double>(4097)}})
    CHECK_FALSE(problem_of({{"a", wrong}}).empty());
  CHECK_FALSE(problem_of({{"line\nbreak", {{1}, {1}}}}).empty());
}
