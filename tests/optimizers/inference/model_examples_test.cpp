#include "optimizers/inference/model_examples.hpp"

#include <doctest/doctest.h>

#include <cmath>

#include "optimizers/inference/npy.hpp"
#include "tests/optimizers/inference/sample_model.hpp"
#include "tests/support/scratch_folder.hpp"

using starling::optimizers::read_examples;
using starling::optimizers::to_npy;
using starling::optimizers::to_trained_model;

namespace {

std::string array(const std::vector<std::size_t>& shape, const std::vector<float>& values) {
  return to_npy(shape, values, 4);
}

}  // namespace

TEST_CASE("a table and an array with the same numbers are the same examples") {
  const support::scratch_folder folder;
  const auto model = to_trained_model(sample_file());
  REQUIRE(model);
  const auto table = folder.write("a.csv", "kind,size,age\nbig,2,1\nyoung,3,4\n");
  const auto numbers = folder.write("a.npy", array({2, 2}, {1, 2, 4, 3}));
  const auto labels = folder.write("b.npy", array({2}, {1, 0}));
  const auto one = read_examples(*model, {.file = table.string()});
  REQUIRE(one);
  CHECK(one->label == "kind");
  CHECK(one->examples.targets == std::vector<float>{1, 0});
  const auto other = read_examples(*model, {.file = numbers.string()});
  REQUIRE(other);
  CHECK(other->label.empty());
  CHECK(other->examples.inputs == one->examples.inputs);
  CHECK(std::isnan(other->examples.targets[1]));
  // The array's classes are numbers, which this model does not know.
  const auto strange = read_examples(*model, {.file = numbers.string(), .label = labels.string()});
  REQUIRE(strange);
  REQUIRE(strange->remarks.size() == 1);
  CHECK(strange->remarks[0].ends_with("does not know, in 2 rows: '1', …"));
}

TEST_CASE("labels of an array are classes by their names, or numbers") {
  const support::scratch_folder folder;
  auto file = sample_file();
  file.metadata["classes"] = R"(["1","2"])";
  const auto numbers = folder.write("c.npy", array({2, 2}, {1, 2, 4, 3}));
  const auto labels = folder.write("d.npy", array({2}, {2, 1}));
  const auto out =
      read_examples(*to_trained_model(file), {.file = numbers.string(), .label = labels.string()});
  REQUIRE(out);
  CHECK(out->examples.targets == std::vector<float>{1, 0});
  const auto xs = folder.write("e.npy", array({2, 1}, {1, 2}));
  const auto prices = folder.write("f.npy", array({2}, {140, 170}));
  const auto real = read_examples(*to_trained_model(sample_regression()),
                                  {.file = xs.string(), .label = prices.string()});
  REQUIRE(real);
  CHECK(real->examples.targets[1] == doctest::Approx(7));
}

TEST_CASE("a file that does not fit is refused with its name") {
  const support::scratch_folder folder;
  const auto model = to_trained_model(sample_file());
  const auto wide = folder.write("g.npy", array({2, 3}, {1, 2, 3, 4, 5, 6}));
  const auto empty = folder.write("h.csv", "");
  const auto refused = read_examples(*model, {.file = wide.string()});
  REQUIRE_FALSE(refused);
  CHECK(refused.error().find("examples × 2 inputs, found 2 × 3") != std::string::npos);
  CHECK(refused.error().starts_with(wide.string()));
  CHECK_FALSE(read_examples(*model, {.file = empty.string()}));
  CHECK_FALSE(read_examples(*model, {.file = "/nowhere"}));
}

TEST_CASE("a picture that cannot be read is named without a class") {
  const support::scratch_folder folder;
  auto file = sample_regression();
  file.metadata.erase("inputs");
  const auto picture = folder.write("a.png", "\x89PNG\r\n\x1a\nbroken");
  const auto read = read_examples(*to_trained_model(file), {.file = picture.string()});
  REQUIRE_FALSE(read);
  CHECK(read.error().find("of class") == std::string::npos);
}
