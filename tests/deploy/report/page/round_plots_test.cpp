#include "deploy/report/page/round_plots.hpp"

#include <doctest/doctest.h>

#include "tests/deploy/report/markup_checker.hpp"
#include "tests/deploy/report/sample_run.hpp"

using namespace starling;
using namespace starling::deploy;
using testing::flaw;
using testing::occurrences;
using testing::sample_run;

TEST_CASE("the figures over rounds are well-formed for no round, one and many") {
  for (const std::uint64_t rounds : {0U, 1U, 2U, 40U, 1000U}) {
    const run_result r = sample_run(rounds).result;
    CHECK(flaw(learning_figures(r)) == "");
    CHECK(flaw(refusals_figure(r) + bytes_figure(r)) == "");
    CHECK(flaw(duration_figure(r)) == "");
    CHECK(occurrences(learning_figures(r), "<figure>") == 2);
    CHECK(occurrences(refusals_figure(r) + bytes_figure(r), "<figure>") == (rounds > 0 ? 2 : 1));
  }
}

TEST_CASE("where the target is a number there is no accuracy to draw") {
  run_result r = sample_run(3).result;
  r.held_out = std::make_shared<held_out_figures>();
  CHECK(learning_figures(r).find("<h2>Accuracy") == std::string::npos);
  CHECK(learning_figures(r).find("<h2>Loss") != std::string::npos);
}

TEST_CASE("a hundred thousand rounds make a page no larger than a thousand do") {
  const std::size_t thousand = learning_figures(sample_run(1000).result).size();
  const std::string many = learning_figures(sample_run(100'000).result);
  CHECK(many.size() < 2 * thousand);
  CHECK(refusals_figure(sample_run(100'000).result).size() < 100'000);
  CHECK(many.find("Each point is the mean of 334 rounds.") != std::string::npos);
}

TEST_CASE("refusals are listed by reason with their totals, those that happened only") {
  const std::string text = refusals_figure(sample_run(4).result);
  CHECK(text.find("outvoted 8") != std::string::npos);
  CHECK(text.find("late") == std::string::npos);
  CHECK(text.find("too stale") == std::string::npos);
}

TEST_CASE("a run whose proposals only came late or twice has refused nobody") {
  run_result r = sample_run(1).result;
  r.per_round[0].refused = {7, 3};
  r.refused_by_peer = {{{0}, {7, 3}}};
  r.adversaries.clear();
  CHECK(refusals_figure(r).empty());
  CHECK(peer_figure(r).find("node 0") == std::string::npos);
}

TEST_CASE("peers are ordered by refusals, and an adversary that none refused is shown too") {
  const std::string text = peer_figure(sample_run(4).result);
  const std::size_t first = text.find("adversary 8");
  const std::size_t second = text.find("node 2");
  const std::size_t third = text.find("adversary 9");
  REQUIRE(third != std::string::npos);
  CHECK(first < second);
  CHECK(second < third);
}

TEST_CASE("of a million refused peers the worst twenty are drawn") {
  run_result r;
  for (std::uint32_t i = 0; i < 1'000'000; ++i) r.refused_by_peer[{i}][6] = i % 1000 + 1;
  r.adversaries = {{7}};
  const std::string text = peer_figure(r);
  CHECK(flaw(text) == "");
  CHECK(occurrences(text, "class=\"bar\"") == 20);
  CHECK(text.find("The 20 most often rejected, of 1,000,000.") != std::string::npos);
  CHECK(text.size() < 10'000);
}
