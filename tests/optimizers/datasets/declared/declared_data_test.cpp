#include "optimizers/datasets/declared/declared_data.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "tests/optimizers/datasets/array/written.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;

namespace {

/// Three rows of one input each, none of them held out.
template <class T>
dataset::npy three_rows(const support::scratch_folder& folder, const std::string& type,
                        const std::vector<T>& inputs, const std::vector<std::int32_t>& labels) {
  using namespace written;
  return {folder.write("x.npy", npy(dictionary(type, "(3, 1)"), bytes_of(inputs))),
          folder.write("y.npy", npy(dictionary("<i4", "(3,)"), bytes_of(labels))), 0};
}

}  // namespace

TEST_CASE("declared arrays are scaled by their type, whatever their values") {
  const support::scratch_folder folder;
  const auto bytes =
      optimizers::load_declared(three_rows<std::uint8_t>(folder, "|u1", {0, 1, 51}, {0, 1, 1}), {});
  REQUIRE(bytes);
  CHECK(std::ranges::max(bytes->train->inputs) == 0.2F);
  auto floats = three_rows<float>(folder, "<f4", {0, 1, 200}, {0, 1, 1});
  const auto unscaled = optimizers::load_declared(floats, {});
  REQUIRE(unscaled);
  CHECK(std::ranges::max(unscaled->train->inputs) == 200);
  CHECK(unscaled->scaling.factor.empty());
  for (const auto fitted : {dataset::scaling::range, dataset::scaling::standard}) {
    floats.scale = fitted;
    CHECK_FALSE(optimizers::load_declared(floats, {}));
  }
}

TEST_CASE("the classes of declared arrays do not depend on the labels that occur") {
  const support::scratch_folder folder;
  const auto rows = three_rows<float>(folder, "<f4", {0, 1, 2}, {3, 7, 7});
  const auto numbered = optimizers::load_declared(rows, {});
  REQUIRE(numbered);
  CHECK(numbered->train->classes == 10);
  CHECK(numbered->train->class_names.empty());
  CHECK(std::ranges::count(numbered->train->targets, 7.0F) == 2);
  CHECK_FALSE(optimizers::load_declared(rows, {.numbered_classes = 7}));
  const auto named = optimizers::load_declared(rows, {.schema = {.classes = {"5", "7"}}});
  REQUIRE(named);
  CHECK(named->train->targets == std::vector<float>{1, 1});
}

TEST_CASE("a test set that is drawn from private rows cannot be declared public") {
  const support::scratch_folder folder;
  CHECK_FALSE(optimizers::load_declared(three_rows<float>(folder, "<f4", {0, 1, 2}, {0, 1, 1}),
                                        {.needs_test_files = true}));
}
