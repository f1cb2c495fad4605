#include <doctest/doctest.h>

#include "deploy/server/federation/plan/plan_review.hpp"
#include "deploy/server/federation/plan/plan_settings.hpp"
#include "optimizers/programs/bundled/catalogue.hpp"
#include "tests/actors/federation/signed_plans.hpp"

using namespace starling;
using namespace starling::federation_tests;

TEST_CASE("federation: a site's file rejects a misspelt protection") {
  const auto document = deploy::parse_document("policy:\n  epsilon_mx: 3", "");
  CHECK_THROWS_WITH(deploy::federation::site_file::read(*document, "site.yaml"),
                    doctest::Contains("site.yaml:2:3: policy.epsilon_mx: unknown key"));
}

TEST_CASE("federation: a site adds no default to a plan, and a new plan states its own") {
  auto plan = plan_of_three();
  plan.settings = {{"data.label", "heart"}, {"topology.kind", "gossip"}};
  const auto stored = deploy::federation::options_of(plan);
  CHECK(stored.defaults.applied.empty());
  CHECK(std::get<dataset::csv>(stored.data).reader == reader_version::unspecified);
  deploy::federation::add_defaults(plan);
  CHECK(plan.settings.at("strategy.kind") == "adamw");
  const auto fresh = deploy::federation::options_of(plan);
  CHECK(std::get<dataset::csv>(fresh.data).reader == reader_version::v3);
  CHECK(fresh.defaults.applied.empty());
  CHECK_FALSE(stored.hosts.needs_majority());
  CHECK(fresh.hosts.needs_majority());
  CHECK_FALSE(static_cast<bool>(stored.hosts.agree_on_model));
  CHECK(static_cast<bool>(fresh.hosts.agree_on_model));
}

TEST_CASE("federation: a script shares a second module only if its plan says so") {
  auto plan = plan_of_three();
  plan.kind = fed::run_kind::client;
  plan.settings = {
      {"script.file", "train.py"}, {"data.label", "heart"}, {"script.wait_for_model", "false"}};
  CHECK_FALSE(static_cast<bool>(deploy::federation::options_of(plan).script.share_attached));
  deploy::federation::add_defaults(plan);
  CHECK(plan.settings == fed::json{{"script.file", "train.py"},
                                   {"data.label", "heart"},
                                   {"data.reader", "3"},
                                   {"hosts.continue_with", "majority"},
                                   {"hosts.return_within", "1min"},
                                   {"script.wait_for_model", "true"},
                                   {"script.share_attached", "true"}});
  CHECK(static_cast<bool>(deploy::federation::options_of(plan).script.share_attached));
}

TEST_CASE("federation: a signed plan cannot ask for defaults by an edition") {
  auto plan = plan_of_three();
  plan.settings = {{"swarm.edition", "2"}};
  CHECK_THROWS_WITH(deploy::federation::options_of(plan),
                    doctest::Contains("swarm.edition: a plan cannot set this key"));
}

namespace {

/// A site with visits, in which 33 rows are sure to be of five people.
struct site_with_visits {
  site_with_visits() {
    site.file.datasets["patients"].path = "patients.csv";
    site.file.policy.researchers = {"lab"};
    site.file.policy.allow = {"training", "statistics", "code"};
    site.file.policy.python = "python";
    site.members.members = {{"lab", entry_of("lab", "researcher")}};
    for (const auto* name : {"a", "b", "c"}) site.members.members[name] = entry_of(name, "site");
    for (const auto& [name, member] : site.members.members) site.pins[name] = member.peer;
  }

  fed::plan_review review(fed::run_kind kind, const std::string& settings,
                          const std::string& file = {}, const fed::names& model = {}) {
    auto plan = plan_of_three();
    plan.kind = kind;
    plan.settings = fed::json::parse(settings);
    return deploy::federation::review_plan(plan, site,
                                           {.files = [&] { return file; },
                                            .model_inputs = [&] { return model; },
                                            .table = [&] { return table; }});
  }
  fed::plan_review statistic(const char* program, const programs::bundled_options& options) {
    return review(fed::run_kind::statistics, "{}",
                  optimizers::write_onnx(programs::build_bundled(program, options)));
  }

  deploy::federation::site_view site{"a", "", {}, {}, {}};
  deploy::federation::table_facts table{.columns = {"mrn", "age", "Heart"},
                                        .identifying = {0},
                                        .person = 0,
                                        .rows_for_people = {{5, 33}}};
};

}  // namespace

TEST_CASE_FIXTURE(site_with_visits,
                  "federation: a review objects to a column that the table lacks") {
  const auto found = review(fed::run_kind::training, R"({"data.label": "herz"})");
  CHECK(found.objection == "the table lacks a column that the plan names: 'herz', in data.label");
  CHECK(found.disclosure.contains(found.objection));
  const auto fits =
      review(fed::run_kind::training, R"({"data.label": "heart", "data.reader": "3"})");
  CHECK(fits.objection.empty());
  CHECK(fits.terms.subjects.back() == "heart");
  CHECK(fits.disclosure.contains("It reads EVERY column: age, Heart.\n"));
  CHECK(fits.disclosure.contains("may identify people: mrn.\n"));
  CHECK(fits.exchanged.size() == 3);  // the profile, the updates and the held-out figures
  CHECK(fits.smallest_cell == 5);
  CHECK(fits.terms.smallest_cell == 33);
}

TEST_CASE_FIXTURE(site_with_visits, "federation: no plan reads a column that may identify people") {
  using enum fed::run_kind;
  for (const auto& found :
       {review(training, R"({"data.reader": "3", "data.label": "MRN"})"),
        review(training, R"({"data.reader": "3", "data.columns": ["1", "age"]})"),
        review(training, R"({"data.reader": "3", "data.where": "mrn > 5"})"),
        review(training, R"({"data.reader": "3"})", "", {"mrn", "Heart"}),
        review(training, R"({"data.label": "Heart"})"),  // an earlier reader drops nothing
        review(check, R"({"data.variables": {"mrn": "number"}})"),
        statistic("summary", {{"columns", {"mrn"}}}),
        statistic("summary", {{"columns", {"x"}}, {"derive", {"x=mrn/2"}}}),
        statistic("glm", {{"formula", {"age ~ mrn"}}, {"cluster", {"mrn"}}})}) {
    CAPTURE(found.disclosure);
    CHECK(found.objection.contains("non_identifying"));
  }
  CHECK(review(training, R"({"data.reader": "3", "data.group": "mrn"})").objection.empty());
  const auto clustered = statistic("glm", {{"formula", {"age ~ Heart"}}, {"cluster", {"mrn"}}});
  CHECK(clustered.objection.empty());
  CHECK(clustered.smallest_cell == 33);
}

TEST_CASE_FIXTURE(site_with_visits, "federation: a check needs approval like any run") {
  const std::string variables = R"({"data.variables": {"age": "number", "sex": "text"}})";
  const auto found = review(fed::run_kind::check, variables);
  CHECK(found.needs == fed::names{"run-" + plan_of_three().id});
  CHECK(found.objection.empty());  // that the table lacks one is its result
  CHECK(found.smallest_cell == 33);
  CHECK(found.disclosure.contains("It reads the columns age, sex.\n"));
  CHECK(found.disclosure.contains("whether at least 33 rows differ"));
  site.file.policy.automatic = true;
  site.file.policy.checks = false;
  const auto of_header = review(fed::run_kind::check, variables);
  CHECK(of_header.needs.empty());
  CHECK_FALSE(of_header.disclosure.contains("rows differ"));
}

TEST_CASE_FIXTURE(site_with_visits, "federation: code is isolated unless the site says off") {
  const auto rules_of = [](const char* text) {
    return deploy::federation::site_file::read(*deploy::parse_document(text, ""), "site.yaml")
        .policy;
  };
  CHECK(rules_of("policy: {allow: [code]}").isolation);
  CHECK_FALSE(rules_of("policy: {isolation: off}").isolation);
  const auto found = review(fed::run_kind::client, "{}");
  CHECK(found.is_isolated);
  CHECK(found.disclosure.contains("WARNING: these may identify people: mrn."));
}
