#include "deploy/report/members/kept_out.hpp"

#include <doctest/doctest.h>

#include "deploy/report/run_summary.hpp"
#include "tests/deploy/report/sample_run.hpp"

using namespace starling;
using namespace starling::deploy;

namespace {

/// Nodes that counted for these parts of an equal share.
run_result counting(const std::vector<double>& parts, std::vector<messages::node_id> liars = {}) {
  run_result r;
  for (const double part : parts) r.counted.mean.push_back({0.1 * part, 0.1});
  r.adversaries = std::move(liars);
  return r;
}

}  // namespace

TEST_CASE("adversaries that were excluded are named with how much they counted") {
  const run_result r = counting({1.2, 1.3, 0.02, 0.034}, {{2}, {3}});
  CHECK(kept_out(r) == "2 and 3 (counted 2 % and 3 % of an equal share)");
  CHECK(summary(r).find("  excluded     2 and 3 (counted 2 % and 3 %") != std::string::npos);
}

TEST_CASE("of particles, who follow the best claim, the summary names nobody") {
  run_result r = counting({4, 0, 0, 0});
  CHECK(summary(r).find("excluded") != std::string::npos);
  r.model = messages::tensor(std::vector<double>{1, 2});
  CHECK(summary(r).find("excluded") == std::string::npos);
}

TEST_CASE("an adversary that was not excluded is named as well") {
  CHECK(kept_out(counting({1, 1, 1}, {{2}})) ==
        "nobody; not even adversary 2 (counted 100 % of an equal share)");
  CHECK(kept_out(counting({0, 1, 2}, {{1}, {2}})) ==
        "of the honest nodes 0 (counted 0 % of an equal share); not even the adversaries 1 and 2 "
        "(counted 100 % and 200 % of an equal share)");
  CHECK(kept_out(counting({1.5, 0.6, 0.004}, {{1}, {2}})) ==
        "2 (counted 0.4 % of an equal share); but not 1 (counted 60 % of an equal share)");
}

TEST_CASE("honest nodes that were excluded are named, whoever else was") {
  CHECK(kept_out(counting({2, 0, 1})) == "1 (counted 0 % of an equal share)");
  CHECK(kept_out(counting({2, 0, 0}, {{2}})) ==
        "2 (counted 0 % of an equal share); of the honest nodes 1 (counted 0 % of an equal share)");
}

TEST_CASE(
    "who has few examples counts for little in a mean that goes by them, and is not excluded") {
  auto r = counting({1.58, 1.18, 0.24});
  CHECK(kept_out(r) == "2 (counted 24 % of an equal share)");
  r.counted.mean[2].weighted = 0.024;
  CHECK(kept_out(r).empty());
  r.counted.mean[2].share = 0.002;
  CHECK(kept_out(r) == "2 (counted 2 % of an equal share)");
}

TEST_CASE("of many the first are named, and the range of what they counted") {
  std::vector<double> parts(12, 0.1);
  parts[3] = 0.01;
  parts[0] = 5;
  CHECK(kept_out(counting(parts)) ==
        "1, 2, 3, 4, 5, 6 and 5 more (counted 1 % to 10 % of an equal share)");
}

TEST_CASE(
    "where all count, where nobody looked, and of a node that nobody heard, there is no word") {
  CHECK(kept_out(counting({1, 1.2, 0.8})).empty());
  CHECK(kept_out({}).empty());
  run_result away = counting({1, 1});
  away.counted.mean.push_back({0, 0});
  CHECK(kept_out(away).empty());
}
