#include "optimizers/core/metrics/held_out.hpp"

#include <doctest/doctest.h>

#include <cmath>
#include <limits>

#include "optimizers/core/models/mlp.hpp"

using namespace starling;
using optimizers::look_into;
using labelled = optimizers::dataset;
using optimizers::loss_kind;
using optimizers::mlp;

namespace {

/// Points on a line; what lies above 0 is of the second class.
labelled above_and_below(std::vector<float> at, std::vector<float> labels) {
  labelled d;
  d.features = 1;
  d.classes = 2;
  d.inputs = std::move(at);
  d.targets = std::move(labels);
  return d;
}

const messages::tensor& sign() {
  static const messages::tensor weights(std::vector<float>{-1, 1, 0, 0});
  return weights;
}

mlp classifier() {
  return {{1, 2}, model::activation::relu, loss_kind::cross_entropy};
}

}  // namespace

TEST_CASE("each member with data of its own has its figures") {
  const auto data = above_and_below({-3, 2, 1, 2, 5}, {0, 0, 0, 1, 1});
  const std::vector<optimizers::member_examples> members = {{"ant", 9, 3}, {"bee", 9, 2}};
  const auto f = look_into(classifier(), &data, 0, sign(), {}, members);
  REQUIRE(f);
  REQUIRE(f->members.size() == 2);
  CHECK((f->members[0].name == "ant" && f->members[0].examples == 3 && f->members[0].right == 1));
  CHECK((f->members[1].examples == 2 && f->members[1].right == 2));
  CHECK(look_into(classifier(), &data, 4, sign(), {}, members)->members[1].examples == 1);
}

TEST_CASE("each class has its examples, and what they were taken for") {
  auto data = above_and_below({-3, -2, 1, 2, 5}, {0, 0, 0, 1, 1});
  data.class_names = {"below", ""};
  const auto f = look_into(classifier(), &data, 0, sign());
  REQUIRE(f);
  CHECK(f->examples == 5);
  CHECK(f->confusion == std::vector<std::uint64_t>{2, 1, 0, 2});
  REQUIRE(f->labels.size() == 2);
  CHECK((f->labels[0].name == "below" && f->labels[1].name == "1"));
  CHECK((f->labels[0].examples == 3 && f->labels[0].right == 2));
}

TEST_CASE("no more examples are looked at than accuracy is measured on") {
  const auto data = above_and_below({-3, -2, 1, 2, 5}, {0, 0, 0, 1, 1});
  CHECK(look_into(classifier(), &data, 2, sign())->examples == 2);
}

TEST_CASE("of numbers it says how far off the predictions are") {
  auto data = above_and_below({1, 2, 3, 4}, {1, 2, 3, 14});
  data.classes = 0;
  const mlp line({1, 1}, model::activation::relu, loss_kind::squared);
  const messages::tensor weights(std::vector<float>{1, 1});  // one more than the input
  const auto f = look_into(line, &data, 0, weights);
  REQUIRE(f);
  CHECK(f->labels.empty());
  CHECK(f->rmse == doctest::Approx(std::sqrt((1 + 1 + 1 + 81) / 4.0)));
  CHECK(f->deviation == doctest::Approx(std::sqrt((16 + 9 + 4 + 81) / 4.0)));
  REQUIRE(f->errors.size() == 5);
  CHECK((f->errors[0].share == 0.5 && f->errors[0].error == 1));
  CHECK((f->errors[4].share == 1 && f->errors[4].error == 9));
}

TEST_CASE("errors are told in the unit that the target had before it was scaled") {
  // Prices of 1,000 to 4,000, learned as 1 to 4.
  auto data = above_and_below({1, 2, 3, 4}, {1, 2, 3, 14});
  data.classes = 0;
  const mlp line({1, 1}, model::activation::relu, loss_kind::squared);
  const messages::tensor weights(std::vector<float>{1, 1});
  const auto f = look_into(line, &data, 0, weights, {.offset = 50, .factor = 0.001F});
  REQUIRE(f);
  CHECK(f->rmse == doctest::Approx(1000 * std::sqrt((1 + 1 + 1 + 81) / 4.0)));
  CHECK(f->deviation == doctest::Approx(1000 * std::sqrt((16 + 9 + 4 + 81) / 4.0)));
  CHECK(f->errors[4].error == doctest::Approx(9000));
}

TEST_CASE("without held-out data, or with a model beyond all numbers, there is nothing to tell") {
  const auto data = above_and_below({1}, {1});
  const labelled none;
  CHECK_FALSE(look_into(classifier(), nullptr, 0, sign()));
  CHECK_FALSE(look_into(classifier(), &none, 0, sign()));
  auto lost = sign();
  lost.mutate()[0] = std::numeric_limits<float>::infinity();
  CHECK_FALSE(look_into(classifier(), &data, 0, lost));
}
