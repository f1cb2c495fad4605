#include "optimizers/core/data/evaluation_sample.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstddef>
#include <memory>

#include "optimizers/core/data/dataset.hpp"

using namespace starling::optimizers;

TEST_CASE("a sample of examples that are sorted by site and class has the share of each") {
  auto test = std::make_shared<dataset>();
  test->features = 1;
  test->classes = 2;
  for (std::size_t row = 0; row < 400; ++row) {
    test->inputs.push_back(static_cast<float>(row));
    test->targets.push_back((row >= 240 && row < 300) || row >= 380 ? 1.0F : 0.0F);
  }
  const data_split whole{.train = test, .test = test, .members = {{"a", 1, 300}, {"b", 1, 100}}};
  const auto sampled = with_sampled_evaluation(whole, 20);
  CHECK(sampled.members.at(0).test == 15);
  CHECK(sampled.members.at(1).test == 5);
  CHECK(std::ranges::count(sampled.test->targets, 1.0F) == 4);
  CHECK(sampled.test->inputs.at(14) < 300);
  CHECK(sampled.test->inputs.at(15) >= 300);
  CHECK(with_sampled_evaluation(whole, 0).test == test);
  CHECK(with_sampled_evaluation(whole, 400).test == test);
}
