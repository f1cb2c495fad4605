#include "optimizers/onnx/operators/operation.hpp"

#include <doctest/doctest.h>

#include <stdexcept>

using namespace starling::optimizers;

TEST_CASE("axes count from both ends, and none beyond them") {
  CHECK(axis_of(-1, 3) == 2);
  CHECK(axis_of(0, 3) == 0);
  CHECK_THROWS_AS(axis_of(3, 3), std::runtime_error);
  CHECK_THROWS_AS(axis_of(-4, 3), std::runtime_error);
}

TEST_CASE("no tensor is larger than there is room for") {
  CHECK(numbers_in({2, 3}) == 6);
  CHECK(numbers_in({}) == 1);
  CHECK_THROWS_AS(numbers_in({1'000'000, 1'000'000}), std::runtime_error);
  CHECK_THROWS_AS(numbers_in({-1}), std::runtime_error);
}

TEST_CASE("an operator is found by its name, and what it lacks is told") {
  CHECK((find_operation("Relu") != nullptr));
  CHECK((find_operation("Loop") == nullptr));
  const onnx_node node{.operation = "Relu"};
  CHECK_THROWS_WITH_AS(find_operation("Relu")({node, {}, 17}), "Relu lacks its input 1",
                       std::runtime_error);
}
