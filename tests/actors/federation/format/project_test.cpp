#include <doctest/doctest.h>

#include "tests/actors/federation/signed_plans.hpp"

using namespace starling;
using namespace starling::federation_tests;

TEST_CASE("project: it lasts to the end of its last day, which must exist") {
  CHECK_FALSE(fed::has_passed("1970-01-01", 86'399'999));
  CHECK(fed::has_passed("1970-01-01", 86'400'000));
  CHECK_NOTHROW(fed::require_date("2028-02-29"));
  for (const auto* text : {"2027-02-29", "30.06.2028", "2028-6-30", "2028-06-30T00", ""})
    CHECK_THROWS_WITH(fed::require_date(text), doctest::Contains("YYYY-MM-DD"));
}

TEST_CASE("project: a later change by a restored authority does not undo a removal") {
  const auto authority = member_key("hub");
  fed::roster current;
  current.projects["heart"] = {"a purpose", "", 1, {{"lab", 5}, {"student", 5}}};
  auto restored = current;
  current.projects["heart"].set_member("student", false, 2);  // on a clock that has gone back
  current.sign(*authority);
  restored.projects["heart"].set_member("guest", true, 9);
  restored.sign(*authority);
  for (auto [known, heard] : {std::pair{current, restored}, {restored, current}}) {
    CHECK(known.absorb(heard));
    CHECK(known.projects["heart"].members() == fed::names{"guest", "lab"});
  }
}
