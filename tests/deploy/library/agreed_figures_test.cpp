#include "deploy/library/agreed_figures.hpp"

#include <limits>

#include <doctest/doctest.h>

#include "actors/core/reports/run_result.hpp"

using namespace starling;

TEST_CASE("agreed figures: the pooled ones are the result's, unless the hosts have shared none") {
  run_result result;
  result.loss = 3;
  result.accuracy = 0.25;
  result.examples = 8;
  constexpr double unknown = std::numeric_limits<double>::quiet_NaN();
  result.swarm_model = agreed_model{{}, "hash", unknown, unknown};
  deploy::take_pooled_figures(result);
  CHECK(result.loss == 3);
  CHECK(result.metrics.empty());

  result.swarm_model = agreed_model{{}, "hash", 1.5, 0.75, 3, 200};
  deploy::take_pooled_figures(result);
  CHECK(result.loss == 1.5);
  CHECK(result.accuracy == 0.75);
  CHECK(result.examples == 200);
  CHECK(result.metrics.at("host_loss") == 3);
  CHECK(result.metrics.at("host_accuracy") == 0.25);
}
