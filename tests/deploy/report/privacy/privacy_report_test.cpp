#include "deploy/report/privacy/privacy_report.hpp"

#include <doctest/doctest.h>

#include <string>

#include "deploy/report/html_report.hpp"
#include "deploy/report/rounds_csv.hpp"
#include "deploy/report/run_json.hpp"
#include "deploy/report/run_summary.hpp"

using namespace starling;

namespace {

run_result private_result(bool seeded) {
  run_result result;
  result.stopped_by = stop_reason::privacy_budget;
  result.privacy = privacy_summary{2.5, 1e-5, 3, "row", 1.25, 0.02, 1, 40, false, seeded, false};
  auto& round = result.per_round.emplace_back();
  round.round = 1;
  round.epsilon = 2.5;
  round.seeded_noise = seeded;
  return result;
}

}  // namespace

TEST_CASE("epsilon is never rounded down") {
  CHECK(deploy::epsilon_text(0.0001) == "0.001");
  CHECK(deploy::epsilon_text(2.9991) == "3.000");
  CHECK(deploy::epsilon_text(3) == "3.000");
}

TEST_CASE("run.json keeps a run's privacy, and a damaged member is refused") {
  for (const bool seeded : {false, true}) {
    const auto text = deploy::to_json(private_result(seeded));
    const auto read = deploy::from_json(text);
    REQUIRE(read);
    CHECK(deploy::to_json(*read) == text);
    CHECK(read->per_round.at(0).seeded_noise == seeded);
  }
  CHECK_FALSE(deploy::from_json(R"({"name": "", "stopped_by": "rounds_done", "privacy": 3})"));
}

TEST_CASE("every output of a run with seeded noise says that it is not private") {
  for (const bool seeded : {false, true}) {
    deploy::report_input input;
    const auto& result = input.result = private_result(seeded);
    const auto notes = deploy::privacy_notes(result.privacy.value());
    for (const auto& text :
         {deploy::summary(result), deploy::html_report(input), notes.at("privacy"),
          deploy::round_epsilon_text(result.per_round[0])}) {
      CHECK(text.find("2.500") != std::string::npos);
      CHECK((text.find("NOT PRIVATE") != std::string::npos) == seeded);
    }
    CHECK(notes.contains("privacy_epsilon") == !seeded);
    CHECK((deploy::rounds_csv(result).find("not_private") != std::string::npos) == seeded);
  }
}
