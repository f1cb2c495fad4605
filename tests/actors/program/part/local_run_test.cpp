#include "actors/program/part/local_run.hpp"

#include "tests/support/program_parts.hpp"

using namespace starling::programs;
using namespace starling::programs::testing;

TEST_CASE("a logistic program over three sites solves the pooled score equations") {
  const auto sites = logistic_sites(3);
  std::size_t sums = 0;
  const auto count_sums = [&](const part_message& message) {
    if (message.kind != message_kind::sum) return;
    CHECK(message.values.size() == 2);
    ++sums;
  };
  const auto result = must_run(compiled(record_logistic), sites, {.on_message = count_sums});
  const auto beta = output_of(result, "beta");
  double intercept_score = 0;
  double slope_score = 0;
  for (const auto& site : sites) {
    const auto table = *site.settings.table->read({{"x"}, {"y"}});
    for (std::size_t row = 0; row < table.rows; ++row) {
      const double x = table.columns[0][row];
      const double residual = table.columns[1][row] - 1 / (1 + std::exp(-beta[0] - beta[1] * x));
      intercept_score += residual;
      slope_score += residual * x;
    }
  }
  CHECK(std::abs(intercept_score) < 1e-10);
  CHECK(std::abs(slope_score) < 1e-10);
  CHECK(result.rounds < 10);
  CHECK(sums == 3 * result.rounds);
  CHECK(result.sites[0].sent.numbers_sent == 6 * result.rounds);
  CHECK(result.sites[2].tables.at("table").rows == 42);
}

TEST_CASE("a local run names the place that fails, and can be interrupted") {
  auto sites = logistic_sites(2);
  const auto file = compiled(record_logistic);
  CHECK(must_fail(file, sites, {.interrupted = [] { return true; }}).message ==
        "the run was interrupted");
  sites[1].settings.table.reset();
  const auto error = must_fail(file, sites);
  CHECK(error.place == "s1");
  CHECK(error.rejected == install_fault::failed_construction);
}
