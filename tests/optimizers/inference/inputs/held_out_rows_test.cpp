#include "optimizers/inference/inputs/held_out_rows.hpp"

#include <doctest/doctest.h>

#include <cmath>

using namespace starling;
using namespace starling::optimizers;

namespace {

std::shared_ptr<optimizers::dataset> labelled_values(const std::vector<float>& values) {
  auto examples = std::make_shared<optimizers::dataset>();
  examples->features = 1;
  examples->inputs = values;
  examples->targets.resize(values.size());
  return examples;
}

optimizers::data_split two_sites_split() {
  optimizers::data_split data{labelled_values({1, 2, 11}), labelled_values({3, 12, 13})};
  data.members = {{"a", 2, 1}, {"elsewhere", 0, 0}, {"b", 1, 2}};
  return data;
}

}  // namespace

TEST_CASE("a site's held-out rows are found in any order, and only among its own rows") {
  const auto splits = held_out_splits(two_sites_split(), starling::dataset::csv{}, 0);
  auto file = labelled_values({13, 99, 11, 12});
  CHECK(find_held_out_rows(splits, *file).value_or(held_out_rows()).site.empty());
  file->targets[1] = NAN;
  const auto found = find_held_out_rows(splits, *file).value_or(held_out_rows());
  CHECK(found.site == "b");
  CHECK(found.rows == std::vector<std::size_t>{0, 3});
  file->targets[0] = 1;
  CHECK_FALSE(find_held_out_rows(splits, *file));
}

TEST_CASE("a test file is found by itself, and only evaluation.samples rows of it count") {
  const auto rows = [](bool takes_first_rows) {
    const auto splits =
        held_out_splits(two_sites_split(), starling::dataset::idx{}, 2, takes_first_rows);
    return find_held_out_rows(splits, *labelled_values({13, 12})).value_or(held_out_rows()).rows;
  };
  CHECK(rows(false) == std::vector<std::size_t>{0});  // two of three, evenly spread: 3 and 13
  CHECK(rows(true) == std::vector<std::size_t>{1});
}

TEST_CASE("the record of held-out rows keeps its format") {
  const auto splits = held_out_splits(two_sites_split(), starling::dataset::csv{}, 0);
  CHECK(*held_out_splits_from_json(to_json(splits)) == splits);
  const auto stored = held_out_splits_from_json(
      R"({"version": 1, "splits": [
        {"site": "a", "fingerprint": "12245377232448715038", "evaluated": "010"}]})");
  REQUIRE(stored);
  CHECK(stored->front() == splits.front());
  for (const char* text : {"", "[]", R"({"version": 2, "splits": []})",
                           R"({"version": 1, "splits": [{"site": 1}, 2]})"}) {
    CHECK_FALSE(held_out_splits_from_json(text));
  }
}

TEST_CASE("pixels are found again although training divided where the model multiplies") {
  for (const float width : {255.0F, 16.0F, 1234.567F, 4095.0F, 61.7F}) {
    std::vector<float> raw;
    std::vector<float> divided;
    for (int i = 0; i < 256; ++i) {
      raw.push_back(static_cast<float>(i));
      divided.push_back(raw.back() / width);
    }
    const auto splits = held_out_splits({labelled_values({0}), labelled_values(divided)},
                                        starling::dataset::idx{}, 0);
    const auto found = pixels_of_split(splits, {{0}, {1 / width}}, *labelled_values(raw));
    CHECK(found.value_or(optimizers::dataset()).inputs == divided);
  }
}
