#include "optimizers/inference/model_tables.hpp"

#include <doctest/doctest.h>

#include "optimizers/inference/model/model_notes.hpp"
#include "tests/optimizers/inference/sample_model.hpp"
#include "tests/support/scratch_folder.hpp"

using starling::optimizers::read_examples;
using starling::optimizers::to_trained_model;

TEST_CASE("rows without any input are pointed out") {
  const support::scratch_folder folder;
  const auto table = folder.write("a.csv", "age,size\n1,2\n,\n3,\n,\n");
  const auto read = read_examples(*to_trained_model(sample_file()), {.file = table.string()});
  REQUIRE(read);
  REQUIRE(read->warnings.size() == 1);
  CHECK(read->warnings[0].starts_with("2 rows have no input at all, first row 2"));
}

TEST_CASE("an ambiguous table is read with the decimal sign of training, a clear one as it is") {
  const support::scratch_folder folder;
  const auto ambiguous = folder.write("a.csv", "age;size\n1,250;2,500\n").string();
  auto file = sample_file();
  CHECK_FALSE(read_examples(*to_trained_model(file), {.file = ambiguous}));
  file.metadata.merge(
      starling::optimizers::notes_on_table_format(starling::dataset::csv{.decimal = ','}));
  const auto model = to_trained_model(file);
  REQUIRE(model);
  const auto read = read_examples(*model, {.file = ambiguous});
  REQUIRE(read);
  CHECK(read->examples.inputs == std::vector{1.25F, 2.5F});
  CHECK(read->remarks.size() == 1);
  const auto clear =
      read_examples(*model, {.file = folder.write("b.csv", "age,size\n1.25,2.5\n").string()});
  REQUIRE(clear);
  CHECK(clear->examples.inputs == read->examples.inputs);
}

TEST_CASE("a unit in the cells is named with its column") {
  const support::scratch_folder folder;
  const auto table = folder.write("a.csv", "age,size,other\n1,110 lb,3 m\n2,,4 m\n");
  const auto read = read_examples(*to_trained_model(sample_file()), {.file = table.string()});
  REQUIRE(read);
  REQUIRE(read->remarks.size() == 1);
  CHECK(read->remarks[0].starts_with("'size' is written in 'lb', which is ignored"));
}

TEST_CASE("a number that is predicted in another unit than the site's comes with the factor") {
  const support::scratch_folder folder;
  const auto table = folder.write("a.csv", "x,other\n1,2\n").string();
  auto model = *to_trained_model(sample_regression());
  model.units.sites = {{"a", {}}, {"b", {{"price", 0.5F}}}};
  CHECK(read_examples(model, {.file = table, .site = "a"})->remarks.empty());
  CHECK(read_examples(model, {.file = table, .site = "b"})->remarks.at(0) ==
        "'price' is predicted in the common unit of training (price × 0.5): divide by 0.5 to get "
        "the unit of site b");
  CHECK(read_examples(model, {.file = table})->remarks.back().ends_with("b: price × 0.5)"));
}
