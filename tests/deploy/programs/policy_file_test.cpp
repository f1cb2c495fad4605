#include "deploy/programs/policy_file.hpp"

#include <doctest/doctest.h>

using namespace starling;

TEST_CASE("a policy file sets every limit, and an empty one is the default policy") {
  const auto all = deploy::parse_site_policy(
      "{columns: [age], smallest_cell: 9, parameters_per_row: unlimited, budget: 300, "
      "components: [mlp], reveal: true, memory_bytes_max: 1e6, operations_max: 1e7, "
      "duration_max: 2min}",
      "policy.yaml");
  REQUIRE(all);
  CHECK((all->columns == std::set<std::string>{"age"}));
  CHECK(all->smallest_cell == 9);
  CHECK(all->parameters_per_row == programs::site_policy::unlimited);
  CHECK(all->budget == 300);
  CHECK(all->components.contains("mlp"));
  CHECK(all->reveal);
  CHECK(all->memory_bytes_max == 1e6);
  CHECK(all->operations_max == 1e7);
  CHECK(all->duration_max.count() == 120);
  for (const char* empty : {"", "# nothing\n"}) {
    const auto policy = deploy::parse_site_policy(empty, "policy.yaml");
    REQUIRE(policy);
    CHECK(policy->smallest_cell == 5);
    CHECK(!policy->columns);
  }
}

TEST_CASE("a mistake in a policy file is rejected, and never leaves a limit at its default") {
  for (const char* text : {"smallest_cel: 9", "smallest_cell: -1", "smallest_cell:", "columns:",
                           "budget: many", "budget: 1\nbudget: 2", "reveal: perhaps", "[a]",
                           "columns: {a: b}", "budget: 1\n---\nsmallest_cell: 9"}) {
    CHECK_MESSAGE(!deploy::parse_site_policy(text, "policy.yaml"), std::string(text));
  }
  const auto misspelt = deploy::parse_site_policy("\nsmallest_cel: 9", "policy.yaml");
  CHECK(misspelt.error().starts_with("policy.yaml:2:1"));
  CHECK(misspelt.error().find("did you mean smallest_cell?") != std::string::npos);
}
