#include <doctest/doctest.h>

#include "actors/federation/site/gate.hpp"
#include "optimizers/core/model_files/safetensors.hpp"
#include "tests/actors/federation/signed_plans.hpp"

using namespace starling;
using namespace starling::federation_tests;

namespace {

fed::run_observer rounds_on(std::uint64_t examples, std::uint64_t rounds = 3) {
  fed::run_observer seen;
  for (std::uint64_t round = 1; round <= rounds; ++round)
    seen.see({.what = run_event::kind::round_closed,
              .round = round,
              .loss = 0.5,
              .accuracy = 0.75,
              .examples = examples});
  seen.see({.what = run_event::kind::ended,
            .examples = examples,
            .metrics = {{"dice", 0.7}, {"train_dice", 0.9}}});
  return seen;
}

fed::release_terms terms_of(fed::run_kind kind, bool is_private = false) {
  return {kind, is_private, 5, 2, {"age"}, {}};
}

}  // namespace

TEST_CASE("gate: an analysis of too few sites is withheld, with its validation and its warnings") {
  const auto analysis = [](const char* name, std::size_t sites, const char* model = "") {
    return programs::program_results{.options = {{"model", {model}}},
                                     .facts = {{"rows", 7.0}},
                                     .tables = {{"coefficients", {"estimate"}, {{0.5}}}},
                                     .warnings = {"7 rows"},
                                     .analysis = name,
                                     .contributors = sites};
  };
  const auto terms = terms_of(fed::run_kind::statistics);
  CHECK(fed::release_tables(analysis("", 2), terms).tables.size() == 1);
  const auto alone = fed::release_tables(analysis("", 1), terms);
  CHECK((alone.tables.empty() && alone.facts.empty() && alone.failure.ends_with("only 1")));

  const auto study = fed::release_tables(
      {.warnings = {"rare: 7 rows", "all: 7 rows"},
       .analyses = {analysis("rare", 1), analysis("all", 2), analysis("test", 2, "rare")}},
      terms);
  CHECK((study.analyses[0].tables.empty() && study.analyses[2].tables.empty()));
  CHECK(study.analyses[1].tables.size() == 1);
  CHECK((study.warnings.size() == 3 && study.warnings[0] == "all: 7 rows"));
}

TEST_CASE("federation gate: a long run's curve stays short, and a private run has none") {
  fed::run_status status;
  fed::release_progress(rounds_on(5, 1000), terms_of(fed::run_kind::training), true, status);
  REQUIRE(status.curve.size() == 125);
  CHECK(status.curve.back() == std::array{1000.0, 0.5, 0.75});
  fed::release_progress(rounds_on(5), terms_of(fed::run_kind::training, true), true, status);
  CHECK(status.curve.empty());
  CHECK(status.round == 3);
}

TEST_CASE("federation gate: the cell rule covers the curve, the figures and a client's metrics") {
  const fed::host_report report{{{"rounds", 3}, {"loss", 0.5}}, nullptr};
  const auto few = fed::release_result(rounds_on(4), report, terms_of(fed::run_kind::client));
  CHECK(few->figures == std::map<std::string, double>{{"rounds", 3}});
  CHECK(few->curve.empty());
  CHECK(few->warnings.at(0).cause == "figures_withheld");
  const auto enough = fed::release_result(rounds_on(5), report, terms_of(fed::run_kind::client));
  CHECK(enough->figures == std::map<std::string, double>{
                               {"rounds", 3}, {"loss", 0.5}, {"examples", 5}, {"dice", 0.7}});
  CHECK(enough->curve.size() == 3);
}

TEST_CASE("federation gate: an array leaves only if it has no small value") {
  fed::run_observer seen;
  seen.see(
      {.what = run_event::kind::ended,
       .examples = 40,
       .sums = {
           {"large", {{3}, {35, 0, 5}}}, {"small", {{2}, {36, 4}}}, {"rows", {{2}, {0.3, 0.9}}}}});
  const auto result = fed::release_result(seen, {}, terms_of(fed::run_kind::client));
  CHECK(result->sums == summed_arrays{{"large", {{3}, {35, 0, 5}}}});
  CHECK(result->warnings.at(0).cause == "array_withheld");
  CHECK(fed::release_result(seen, {}, terms_of(fed::run_kind::client, true))->sums.empty());
}

TEST_CASE("federation gate: a model leaves only if enough sites have contributed") {
  const auto with = [](int rounds) {
    const fed::json sites{{{"rounds", 9}, {"state", "finished"}},
                          {{"rounds", rounds}, {"state", "finished"}}};
    return fed::release_result({}, {{}, {{"sites", sites}}}, terms_of(fed::run_kind::training));
  };
  CHECK(with(1));
  CHECK(with(0).error() == run_cause::too_few_contributors);
}

TEST_CASE(
    "federation gate: every warning leaves, with no text and no subject that the plan lacks") {
  for (const auto cause : all_run_causes()) {
    fed::run_observer seen;
    for (const auto* subject : {"Jane", "age"})
      seen.see({.what = run_event::kind::warning, .why = {cause, subject}, .text = "Jane"});
    const auto result = *fed::release_result(seen, {}, terms_of(fed::run_kind::training));
    CHECK(result.warnings.at(0).cause == to_string(cause));
    CHECK(actors::as_text(result).find("Jane") == std::string::npos);
    CHECK((cause == run_cause::unspecified || result.notes.at(1).ends_with(" (age)")));
  }
  fed::run_observer seen;
  for (const auto cause : {run_cause::no_row_matches, run_cause::sums_clipped})
    seen.see({.what = run_event::kind::warning, .why = {cause}});
  const auto result = *fed::release_result(seen, {}, terms_of(fed::run_kind::statistics, true));
  REQUIRE(result.warnings.size() == 1);
  CHECK(result.warnings[0].cause == "sums_clipped");
}

TEST_CASE("federation gate: metadata that nobody has classified stay at the site") {
  const std::vector<float> parameters{1, 2};
  const auto file = optimizers::to_safetensors(parameters, {{"w", 0, {2}}},
                                               {{"target", "heart"}, {"oldest_patient", "104"}});
  const auto released = optimizers::from_safetensors(fed::release_model(file))->metadata;
  CHECK(released.at("target") == "heart");
  CHECK_FALSE(released.contains("oldest_patient"));
}

TEST_CASE("federation gate: the steward's statement names what may leave, and nothing else") {
  CHECK(fed::release_statement(terms_of(fed::run_kind::training)).find("if they are at least 5") !=
        std::string::npos);
  CHECK(fed::release_statement(terms_of(fed::run_kind::training, true)).find("loss") ==
        std::string::npos);
  CHECK(fed::release_statement(terms_of(fed::run_kind::statistics)).find("model") ==
        std::string::npos);
}
