#include "optimizers/datasets/table/spellings.hpp"

#include <doctest/doctest.h>

using namespace starling;
using namespace starling::optimizers;
using words = std::vector<std::string>;

namespace {

table_values values(const std::string& text, const starling::dataset::csv& options = {}) {
  const auto how = find_dialect(text, options);
  REQUIRE(how);
  return *read_values(text, *how, *choose_columns(how->names, options));
}

const std::string leaves = "x,kind\n1,ASH\n2,ash\n3,oak\n4,ash.\n5,ash\n6,oak\n";

}  // namespace

TEST_CASE("spellings: letter case and a point at the end make no other word") {
  auto table = values(leaves);
  CHECK(merge_spellings(table) ==
        words{"taken in 'kind': 'ASH' for 'ash', 'ash.' for 'ash'; data.columns keeps them apart"});
  CHECK(table.columns[1].book.words() == words{"ash", "oak"});
  for (const std::size_t row : {0U, 1U, 3U, 4U}) CHECK(table.at(row, 1) == 0);
  CHECK(table.at(2, 1) == 1);
}

TEST_CASE("spellings: a column that the user chose stays as it is written") {
  auto table = values(leaves, {.columns = {{"kind", starling::dataset::column::use::text}}});
  CHECK(merge_spellings(table).empty());
  CHECK(table.columns[1].book.words() == words{"ASH", "ash", "oak", "ash."});
}

TEST_CASE("spellings: single letters are letters") {
  auto table = values("x,y\n1,a\n2,A\n3,b\n4,B\n");
  CHECK(merge_spellings(table).empty());
  CHECK(table.columns[1].book.words().size() == 4);
}
