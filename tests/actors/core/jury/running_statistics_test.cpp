#include "actors/core/jury/running_statistics.hpp"

#include <doctest/doctest.h>

#include <vector>

#include "aggregation/catalogue/rules.hpp"

using namespace starling;

TEST_CASE("running statistics do not hide a reversed update from a rule that compares directions") {
  // Two weights, then a statistic that moves far at every node. Node 2 reverses its weights.
  std::vector<messages::contribution> updates;
  for (const auto& values : std::vector<std::vector<float>>{{1, 0, 50}, {1, 0, 52}, {-1, 0, 90}}) {
    updates.push_back(
        {{static_cast<std::uint32_t>(updates.size())}, messages::tensor(values), {1}});
  }
  aggregation::round_context context;
  context.origin = messages::tensor(std::vector<float>{0, 0, 0});
  context.trusted = messages::node_id{0};
  const auto fltrust = *aggregation::make_rule(rule::options(rule::fltrust{}));
  REQUIRE(actors::compares_directions(*fltrust));
  CHECK(fltrust->combine(updates, context)->weights[2] > 0.3);

  const std::vector<std::size_t> statistics{4, 12};  // the first belongs to another fragment
  const auto combined =
      actors::combine_without_statistics(*fltrust, updates, context, statistics, 10);
  REQUIRE(combined);
  CHECK(combined->weights[2] == 0);
  CHECK(combined->parameters ==
        messages::tensor(std::vector<float>{1, 0, 52}));  // node 0 is the measure
  CHECK(updates[0].parameters.values()[2] == 50);
}

TEST_CASE("rules that compare distances see the running statistics") {
  CHECK_FALSE(actors::compares_directions(**aggregation::make_rule(rule::options(rule::krum{}))));
}
