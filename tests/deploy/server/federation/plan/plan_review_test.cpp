#include <doctest/doctest.h>

#include "deploy/server/federation/plan/plan_review.hpp"
#include "tests/actors/federation/signed_plans.hpp"

using namespace starling;
using namespace starling::federation_tests;

TEST_CASE("federation: a site's file rejects a misspelt protection") {
  const auto document = deploy::parse_document("policy:\n  epsilon_mx: 3", "");
  CHECK_THROWS_WITH(deploy::federation::site_file::read(*document, "site.yaml"),
                    doctest::Contains("site.yaml:2:3: policy.epsilon_mx: unknown key"));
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
