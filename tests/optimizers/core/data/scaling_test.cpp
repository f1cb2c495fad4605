#include "optimizers/core/data/scaling.hpp"

#include <doctest/doctest.h>

#include <cmath>

using namespace starling::optimizers;
using starling::dataset::scaling;

namespace {

/// Columns: 1 … 4, the same in thousands, always 7.
dataset three_columns() {
  dataset out;
  out.features = 3;
  out.inputs = {1, 1000, 7, 2, 2000, 7, 3, 3000, 7, 4, 4000, 7};
  out.targets = {10, 20, 30, 40};
  return out;
}

using floats = std::vector<float>;

}  // namespace

TEST_CASE("scaling: standard gives each input mean 0 and deviation 1, whatever its unit") {
  auto data = three_columns();
  const auto how = find_scaling(data, scaling::standard);
  CHECK(how.offset == floats{2.5, 2500, 7});
  const auto deviation = static_cast<float>(std::sqrt(1.25));
  CHECK(how.factor[0] == doctest::Approx(1 / deviation));
  apply(how, data);
  CHECK(data.inputs[0] == doctest::Approx(-1.5 / deviation));
  for (std::size_t row = 0; row < 4; ++row) {
    CHECK(data.input(row)[0] == doctest::Approx(data.input(row)[1]));
  }
}

TEST_CASE("scaling: range puts each input between 0 and 1") {
  auto data = three_columns();
  apply(find_scaling(data, scaling::range), data);
  CHECK(data.inputs[0] == 0);
  CHECK(data.inputs[3] == doctest::Approx(1.0 / 3));
  CHECK(data.inputs[10] == 1);
}

TEST_CASE("scaling: an input that never changes becomes 0 and stays finite elsewhere") {
  for (const auto how : {scaling::standard, scaling::range}) {
    auto data = three_columns();
    const auto found = find_scaling(data, how);
    CHECK(found.factor[2] == 1);
    apply(found, data);
    CHECK(data.inputs[2] == 0);
  }
}

TEST_CASE("scaling: an input that is 0 or 1 everywhere stays") {
  dataset marks;
  marks.features = 1;
  marks.inputs = {0, 1, 1, 1};
  marks.targets = {0, 0, 0, 0};
  apply(find_scaling(marks, scaling::standard), marks);
  CHECK(marks.inputs == floats{0, 1, 1, 1});
}

TEST_CASE("scaling: numbers at the ends of their range stay finite") {
  dataset far;
  far.features = 1;
  far.inputs = {-3e38F, 3e38F};
  far.targets = {0, 0};
  apply(find_scaling(far, scaling::range), far);
  CHECK(far.inputs[0] == 0);
  CHECK(far.inputs[1] == doctest::Approx(1).epsilon(1e-5));
  dataset farther = far;
  farther.inputs = {3e38F, 0};
  apply(alike(1, 0, 1e10F), farther);
  CHECK(std::isfinite(farther.inputs[0]));
}

TEST_CASE("scaling: none leaves inputs and targets as they stand") {
  auto data = three_columns();
  apply(find_scaling(data, scaling::none), data);
  apply(find_target_scaling(data, scaling::none), data);
  CHECK(data.inputs == three_columns().inputs);
  CHECK(data.targets == three_columns().targets);
}

TEST_CASE("scaling: real targets are scaled, class numbers are not") {
  auto data = three_columns();
  const auto how = find_target_scaling(data, scaling::standard);
  CHECK(how.offset == 25);
  apply(how, data);
  CHECK(data.targets[0] == doctest::Approx(-15 / std::sqrt(125.0)));
  auto classes = three_columns();
  classes.classes = 41;
  apply(find_target_scaling(classes, scaling::standard), classes);
  CHECK(classes.targets == three_columns().targets);
}

TEST_CASE("scaling: all pixels alike") {
  dataset pictures;
  pictures.features = 2;
  pictures.inputs = {0, 255, 51, 102};
  apply(alike(2, 0, 1.0F / 255), pictures);
  CHECK(pictures.inputs[1] == doctest::Approx(1));
  CHECK(pictures.inputs[2] == doctest::Approx(0.2));
}
