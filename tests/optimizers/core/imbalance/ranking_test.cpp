#include "optimizers/core/imbalance/ranking.hpp"

#include <doctest/doctest.h>

#include <cmath>

#include "messages/types/random.hpp"

using starling::optimizers::rank_examples;
using starling::optimizers::scored_example;

TEST_CASE("AUC and average precision are those of scikit-learn's documented example") {
  const auto ranked = rank_examples({{0.1F, false}, {0.4F, false}, {0.35F, true}, {0.8F, true}});
  REQUIRE(ranked);
  CHECK(ranked->auc == 0.75);
  CHECK(ranked->average_precision == doctest::Approx(5.0 / 6));
  REQUIRE(ranked->curve.size() == 2);
  CHECK(ranked->curve[1].threshold == 0.35F);
  CHECK(ranked->curve[1].precision == doctest::Approx(2.0 / 3));
  CHECK(ranked->curve[1].recall == 1);
}

TEST_CASE("AUC is the fraction of pairs that are ranked right, and a tie counts half") {
  starling::messages::random_source random(3);
  std::vector<scored_example> all(200);
  for (auto& one : all) {
    one.positive = random.below(5) == 0;
    one.score = static_cast<float>(random.below(one.positive ? 14 : 10));
  }
  double right = 0;
  double pairs = 0;
  for (const auto& a : all) {
    for (const auto& b : all) {
      if (!a.positive || b.positive) continue;
      pairs += 1;
      if (a.score >= b.score) right += a.score == b.score ? 0.5 : 1;
    }
  }
  CHECK(rank_examples(all).value().auc == doctest::Approx(right / pairs));
}

TEST_CASE("there is no ranking of one class, or of scores that are NaN") {
  CHECK_FALSE(rank_examples({}));
  CHECK_FALSE(rank_examples({{0.1F, true}, {0.2F, true}}));
  CHECK_FALSE(rank_examples({{0.1F, false}}));
  CHECK_FALSE(rank_examples({{0.1F, true}, {std::nanf(""), false}}));
}
