#include "deploy/experiments/simulate/summary_text.hpp"

#include <doctest/doctest.h>

#include <sstream>
#include <string>

using namespace starling;

namespace {

actors::seed_report failed_seed() {
  actors::seed_report report{42, "mesh", {"vote", "median"}, {"loss"}};
  report.checks.check(actors::invariant::agreement, false, [] { return "\"0\" and 1 differ"; });
  return report;
}

}  // namespace

TEST_CASE("a failed seed is printed with the command that repeats it") {
  CHECK(deploy::seed_text(failed_seed()) ==
        "seed 42 FAILED\n"
        "  Agreement: \"0\" and 1 differ\n"
        "  topology  mesh\n"
        "  features  vote, median\n"
        "  faults    loss\n"
        "  to repeat starling simulate --seed 42\n\n");
}

TEST_CASE("the summary of a simulation fits 100 columns, and its JSON lists the failures") {
  actors::simulation_summary summary;
  summary.add(failed_seed());
  for (int i = 0; i < 40; ++i) summary.features["feature_" + std::to_string(i)] = 7;
  const auto text = deploy::summary_text(summary);
  CHECK(text.ends_with("\n1 seed, 1 failed\n"));
  CHECK(text.find("feature_39 7") != std::string::npos);
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) CHECK(line.size() <= 100);
  const auto json = deploy::summary_json(summary, 42, "");
  CHECK(json.find(R"("violations":[{"detail":"\"0\" and 1 differ","invariant":"Agreement"}])") !=
        std::string::npos);
  CHECK(json.find(R"("Agreement":{"checks":1,"failed":1,"seeds":1})") != std::string::npos);
}
