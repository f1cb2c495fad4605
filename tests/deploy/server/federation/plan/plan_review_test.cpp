#include <doctest/doctest.h>

#include "deploy/server/federation/plan/plan_review.hpp"
#include "deploy/server/federation/plan/plan_settings.hpp"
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

TEST_CASE("federation: a review names the column that the table lacks, and the key that needs it") {
  auto plan = plan_of_three();
  plan.settings = {{"data.label", "heart"}};
  deploy::federation::site_view site{"a", "", {}, {}, {}};
  site.file.datasets["patients"];
  site.file.policy.researchers = {"lab"};
  site.file.policy.allow = {"training"};
  site.members.members = {{"lab", entry_of("lab", "researcher")}};
  for (const auto& name : plan.sites) site.members.members[name] = entry_of(name, "site");
  const auto review = [&](const fed::names& columns) {
    return deploy::federation::review_plan(
        plan, site, [] { return ""; }, [&] { return columns; });
  };
  CHECK_THROWS_WITH(review({"age", "herz"}), doctest::Contains("'heart', in data.label"));
  CHECK(review({"age", "Heart"}).terms.subjects.back() == "heart");
}
