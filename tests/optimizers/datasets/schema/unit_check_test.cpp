#include "optimizers/datasets/schema/unit_check.hpp"

#include <doctest/doctest.h>

#include <cmath>

#include "messages/types/random.hpp"

using namespace starling::optimizers;

namespace {

member_schema site_weighing(std::string name, float mean, float deviation) {
  return {std::move(name),
          {.inputs = {"weight"},
           .classes = {"ill", "well"},
           .summary = site_summary{100, {mean, 0}, {deviation, 0}}}};
}

}  // namespace

TEST_CASE("a site with another unit is named, whatever the factor, and no other site is") {
  const std::pair<float, const char*> factors[] = {
      {18.016F, "18"}, {2.2046F, "2.2"}, {1.609F, "1.6"}, {0.3937F, "0.39"}, {0.001F, "0.001"}};
  for (const auto& [factor, text] : factors) {
    const std::vector sites{site_weighing("a", 72, 12),
                            site_weighing("b", 73 * factor, 11 * factor),
                            site_weighing("c", 74, 13)};
    const std::vector<std::string> wanted{std::string("'weight' is ") + text +
                                          " times as large in b as elsewhere: is it another unit?"};
    CHECK(compare_units(sites) == wanted);
    CHECK(compare_units(sites[1], std::vector{sites[0], sites[2]}) == wanted);
  }
}

TEST_CASE("of two sites both are named, and a given scale is compared as a site is") {
  const std::vector sites{site_weighing("a", 70, 12), site_weighing("b", 154, 26)};
  CHECK(
      compare_units(sites) ==
      std::vector<std::string>{"'weight' is 2.2 times as large in b as in a: is it another unit?"});
  CHECK(compare_units_with_given(sites[0], {{"Weight", 75, 15}}).empty());
  CHECK(compare_units_with_given(sites[1], {{"Weight", 75, 15}}).size() == 1);
}

TEST_CASE("another zero, and another unit of numbers around zero, are noticed") {
  CHECK(compare_scales({310.2, 0.6, 100}, {37, 0.6, 100}).value().shifted);
  CHECK(compare_scales({98.6, 1.1, 100}, {37, 0.6, 100}));
  CHECK(compare_scales({-0.2, 18, 100}, {0.03, 1, 100}).value().factor == 18);
}

TEST_CASE("older patients, more smokers and sampling noise are no other unit") {
  CHECK_FALSE(compare_scales({62, 14, 200}, {35, 12, 200}));
  CHECK_FALSE(compare_scales({39.4, 14.6, 216}, {26.2, 12.2, 569}));  // first class, and others
  CHECK_FALSE(compare_scales({0.45, std::sqrt(0.45 * 0.55), 500}, {0.1, 0.3, 500}));
  starling::messages::random_source random(1);
  const auto sample = [&random](int rows, bool skewed) {
    double sum = 0;
    double squares = 0;
    for (int i = 0; i < rows; ++i) {
      const double x = skewed ? std::exp(0.7 * random.normal()) : random.normal();
      sum += x;
      squares += x * x;
    }
    const double mean = sum / rows;
    return column_moments{mean, std::sqrt(squares / rows - mean * mean), static_cast<double>(rows)};
  };
  int alarms = 0;
  for (int i = 0; i < 1'000; ++i) {
    const auto small = sample(25, i % 2 == 0);
    alarms += compare_scales(small, sample(200, i % 2 == 0)) ? 1 : 0;
  }
  CHECK(alarms <= 10);  // one column in a hundred
}
