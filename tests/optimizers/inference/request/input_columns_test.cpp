#include "optimizers/inference/request/input_columns.hpp"

#include <doctest/doctest.h>

using starling::optimizers::columns_of_inputs;

TEST_CASE("categories and marks of missing values belong to their column") {
  const auto found = columns_of_inputs(
      {"age", "age missing", "sex=f", "sex=m", "sex missing", "ward=a", "ward missing", "ages"});
  CHECK(found.names == std::vector<std::string>{"age", "sex", "ward", "ages"});
  CHECK(found.indicators == std::vector<std::size_t>{1, 2, 3, 4, 5, 6});
  CHECK(found.certain);
}

TEST_CASE("a name that may be a column or an indicator makes the columns uncertain") {
  CHECK_FALSE(columns_of_inputs({"age", "unit=kg"}).certain);
  CHECK_FALSE(columns_of_inputs({"age", "days missing"}).certain);
  CHECK_FALSE(columns_of_inputs({"a=b=1", "a=b=2"}).certain);
  CHECK(columns_of_inputs({}).names.empty());
}
