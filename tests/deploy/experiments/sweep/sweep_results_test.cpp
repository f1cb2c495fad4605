#include "deploy/experiments/sweep/sweep_results.hpp"

#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "deploy/report/figures/figures.hpp"
#include "tests/deploy/experiments/sweep/sample_sweep.hpp"

using namespace starling::deploy;
using starling::deploy::testing::not_a_number;
using starling::deploy::testing::sample_sweep;

TEST_CASE("the least loss comes first, then what has none, then what left no result") {
  auto s = sample_sweep();
  CHECK(best_first(s) == std::vector<std::size_t>{2, 0, 3, 1});
  s.runs[2].found->result.loss = not_a_number;
  CHECK(best_first(s) == std::vector<std::size_t>{0, 3, 2, 1});
}

TEST_CASE("the table has what was varied, and remarks only where something went wrong") {
  auto s = sample_sweep();
  const auto text = sweep_table(s);
  CHECK(text.starts_with("learning_rate  label"));
  CHECK(text.find("remark") != std::string::npos);
  CHECK(text.find("no data there") != std::string::npos);
  CHECK(text.find("0.125") < text.find("0.5"));
  s.runs.erase(s.runs.begin() + 1);
  CHECK(sweep_table(s).find("remark") == std::string::npos);
}

TEST_CASE("the CSV file quotes what has commas and quotation marks") {
  const auto text = sweep_csv(sample_sweep());
  CHECK(
      text.starts_with("folder,strategy.learning_rate,data.label,loss,accuracy,accuracy_min,"
                       "rounds,best_round,stopped_by,seconds\n3,1,\"a,b\",0.125,"));
  CHECK(text.find("\n4,1,\"\"\"c\"\"\",3.5,") != std::string::npos);
  CHECK(text.ends_with("\n2,0.1,\"\"\"c\"\"\",,,,,,,\n"));
}

TEST_CASE("a sweep of policies lists returns, the highest first") {
  auto s = starling::deploy::testing::sample_sweep();
  for (auto& run : s.runs) {
    if (run.found) run.found->result.reinforcement = true;
  }
  const auto text = sweep_table(s);
  CHECK(text.find("return") < text.find("success"));
  CHECK(text.find("loss") == std::string::npos);
  const auto shown = [](double x) { return describe(starling::deploy::measure::real, x); };
  CHECK(text.find(shown(-0.125)) < text.find(shown(-3.5)));
}

TEST_CASE("with validation examples, their loss ranks the runs and that of the test set does not") {
  auto s = sample_sweep();
  const std::vector losses{0.7, 0.0, 0.9, 0.6};
  for (std::size_t i = 0; i < losses.size(); ++i) {
    if (auto& found = s.runs[i].found) found->result.metrics["validation_loss"] = losses[i];
  }
  CHECK(best_first(s) == std::vector<std::size_t>{3, 0, 2, 1});
  CHECK(sweep_table(s).contains("validation loss"));
  CHECK(sweep_csv(s).contains(",seconds,validation_loss\n"));
}
