#include "aggregation/robust/distance_based/krum_scores.hpp"

#include <doctest/doctest.h>

#include "aggregation/kernels/squared_distances.hpp"
#include "messages/types/random.hpp"
#include "tests/aggregation/oracle.hpp"

namespace {

using namespace starling::aggregation;

TEST_CASE("a krum score is the sum of the n - f - 2 smallest squared distances to others") {
  const auto all = cases::contributions_of({{0.0}, {1.0}, {3.0}, {7.0}, {20.0}});
  round_context context;
  context.byzantine = 1;
  gathering heard(all, context);
  CHECK(krum_scores(heard) == std::vector<double>{1 + 9, 1 + 4, 4 + 9, 16 + 36, 169 + 289});
}

TEST_CASE("estimated scores choose what exact ones do, also with near ties and extreme values") {
  for (const double scale : {1.0, 1e-25, 1e25}) {
    for (const double apart : {0.0, 1e-7, 0.1}) {
      starling::messages::random_source random(7);
      std::vector rows(9, std::vector<double>(66'001));
      for (auto& row : rows) {
        for (auto& value : row) value = scale * random.uniform(-1, 1);
      }
      for (std::size_t k = 0; k < rows[0].size(); ++k) rows[5][k] = rows[2][k] * (1 - apart);
      const auto all = cases::contributions_of(rows);
      const round_context context{.byzantine = 2};
      gathering heard(all, context);
      const auto estimated = krum_scores_for(heard, 1);
      CHECK(heard.has_distances() == (scale != 1 || apart == 1e-7));
      const auto exact = krum_scores(heard);
      CHECK(ranking(estimated)[0] == ranking(exact)[0]);
      for (std::size_t i = 0; i < exact.size(); ++i)
        CHECK(std::abs(estimated[i] / exact[i] - 1) < kernels::estimate_error_max);
    }
  }
}

TEST_CASE("a ranking puts equal scores in order of index") {
  CHECK(ranking(std::vector{3.0, 1.0, 3.0, 1.0}) == std::vector<std::size_t>{1, 3, 0, 2});
}

TEST_CASE("those after the chosen are outvoted, with the worst chosen score as limit") {
  const auto all = cases::contributions_of({{0.0}, {0.0}, {0.0}});
  const std::vector scores{5.0, 2.0, 4.0};
  const round_context context;
  gathering heard(all, context);
  judge_outvoted(heard, scores, ranking(scores), 2);
  const auto judgements = heard.combined({}).judgements;
  REQUIRE(judgements.size() == 1);
  CHECK(judgements[0].peer.value == 0);
  CHECK(judgements[0].measured == 5);
  CHECK(judgements[0].limit == 4);
}

}  // namespace
