#include <doctest/doctest.h>

#include <cmath>
#include <numeric>

#include "actors/federation/site/score_gate.hpp"
#include "messages/types/random.hpp"
#include "tests/actors/federation/signed_plans.hpp"

using namespace starling;
using namespace starling::federation_tests;

namespace {

/// Of a calibrated model of two classes.
fed::site_scores random_scores(std::uint64_t seed, std::size_t rows) {
  messages::random_source random(messages::substream(seed, "scores"));
  fed::site_scores scores{{}, std::vector<double>(4), std::vector<double>(4 * fed::risk_bins), 64};
  for (std::size_t row = 0; row < rows; ++row) {
    const auto bin = random.below(fed::risk_bins);
    const double risk = (fed::risk_edge(bin) + fed::risk_edge(bin + 1)) / 2;
    const std::size_t truth = static_cast<double>(random.below(1000)) < 1000 * risk ? 1 : 0;
    scores.confusion[2 * truth + bin / 64] += 1;
    scores.bins[4 * bin + truth] += 1;
    scores.bins[4 * bin + truth + 2] += risk;
  }
  scores.whole.classes = {"well", "ill"};
  scores.whole.totals = {static_cast<double>(rows), scores.confusion[0] + scores.confusion[3]};
  return scores;
}

}  // namespace

TEST_CASE("score gate: no count has few rows, also after subtracting the outcomes") {
  std::size_t with_outcomes = 0;
  for (std::size_t rows = 1; rows <= 300; ++rows) {
    const auto counts = fed::release_scores(random_scores(rows, rows), 5);
    counts.require_valid();
    auto cells = counts.outcomes;
    cells.insert(cells.end(), counts.class_rows.begin(), counts.class_rows.end());
    double events_above = 0, all = 0;
    for (std::size_t i = 0; i < counts.calibration.size(); i += 3) {
      cells.insert(cells.end(),
                   {counts.calibration[i] - counts.calibration[i + 1], counts.calibration[i + 1]});
      events_above += i >= 15 ? counts.calibration[i + 1] : 0;
      all += counts.calibration[i];
    }
    CHECK(std::ranges::all_of(cells, [](double cell) { return cell == 0 || cell >= 5; }));
    CHECK((all == 0 || all == static_cast<double>(rows)));
    if (counts.outcomes.empty()) continue;
    ++with_outcomes;
    CHECK(events_above == counts.outcomes[3]);
  }
  CHECK(with_outcomes > 150);
}

TEST_CASE("score gate: merged bins move the AUC of three small sites by less than 0.02") {
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    const auto auc = [seed](std::size_t cell) {
      std::vector<fed::score_counts> sites;
      for (const std::size_t rows : {40U, 80U, 200U})
        sites.push_back(fed::release_scores(random_scores(seed * rows, rows), cell));
      return fed::scores_by_class(fed::pooled_counts(sites))[1].figures.at("auc");
    };
    CHECK(std::abs(auc(5) - auc(0)) < 0.02);  // the AUC's own standard error is 0.015
  }
}

TEST_CASE("score gate: masks cancel only over all sites, and a withheld part has no sum") {
  std::vector<messages::agreement_key> keys;
  for (const auto* site : {"a", "b", "c"})
    keys.push_back(member_key(site)->agreement().public_key());
  std::vector<fed::score_counts> plain, masked;
  for (const auto& [site, rows] : {std::pair{"a", 900U}, {"b", 300U}, {"c", 25U}}) {
    plain.push_back(fed::release_scores(random_scores(1, rows), 5));
    masked.push_back(fed::masked_scores(plain.back(), "run", member_key(site)->agreement(), keys));
    masked.back().require_valid();
  }
  CHECK(fed::pooled_counts(masked).class_rows == fed::pooled_counts(plain).class_rows);
  REQUIRE(plain[2].outcomes.empty());
  CHECK(fed::pooled_counts(masked).outcomes.empty());
  CHECK(masked[0].masked[7] + masked[1].masked[7] + masked[2].masked[7] > std::uint64_t{1} << 40U);
  masked.pop_back();
  CHECK_THROWS_WITH(fed::pooled_counts(masked), doctest::Contains("do not cancel"));
}

TEST_CASE("score gate: masks do not pass one site's counts for a sum") {
  const std::vector keys{member_key("a")->agreement().public_key(),
                         member_key("b")->agreement().public_key()};
  const auto totals_with = [&](std::size_t rows_of_b) {
    std::vector<fed::score_counts> masked;
    for (const auto& [site, rows] : {std::pair{"a", std::size_t{900}}, {"b", rows_of_b}})
      masked.push_back(fed::masked_scores(fed::release_scores(random_scores(1, rows), 5), "run",
                                          member_key(site)->agreement(), keys));
    return fed::pooled_counts(masked).totals;
  };
  CHECK(totals_with(300).at(0) == 1200);
  CHECK(totals_with(0).empty());
}

TEST_CASE("score gate: each count gets the noise that its sensitivity needs") {
  const auto exact = random_scores(1, 500);
  messages::key_stream secret{messages::stream_key()};
  double in_matrix = 0, in_bands = 0;
  for (int draw = 0; draw < 2000; ++draw) {
    auto noisy = exact;
    noisy.add_noise(3, secret);
    const auto risks = fed::release_scores(noisy, 5).risks;
    in_matrix += std::pow(noisy.confusion[1] - exact.confusion[1], 2) / 2000;
    in_bands += std::pow(std::accumulate(risks.begin(), risks.end(), -500.0), 2) / 32 / 2000;
  }
  for (const double variance : {in_matrix, in_bands})  // within four standard errors
    CHECK(std::sqrt(variance) == doctest::Approx(3 * 1.02 * std::sqrt(2)).epsilon(0.06));
}

TEST_CASE("score gate: rows within the noise give no figure") {
  messages::key_stream secret{messages::stream_key()};
  for (const double noise : {1, 1000}) {
    auto noisy = random_scores(1, 500);
    noisy.add_noise(noise, secret);
    const auto found = fed::scores_by_class(fed::release_scores(noisy, 5)).at(1);
    CHECK(found.figures.size() == (noise == 1 ? 3 : 0));
    CHECK(found.calibration.empty() == (noise > 1));
  }
}
