#include "optimizers/datasets/sources/sql_names.hpp"

#include <doctest/doctest.h>

using namespace starling::optimizers;

TEST_CASE("only the names of a query get backquotes") {
  CHECK(with_backquoted_names(R"(t."a""b`"=1)") == R"(t. `a"b``` =1)");
  const std::string others = R"('it''s "a"' ["b"] `"c"` /* "d" */ -- "e" ')";
  CHECK(with_backquoted_names(others + "\n\"f\"") == others + "\n `f` ");
  CHECK(with_backquoted_names("\"") == " `` ");
}
