#include <vector>

#include <doctest/doctest.h>

#include "actors/network/agreement/record_choice.hpp"

using namespace starling;

TEST_CASE("record choice: a record needs more weight than may lie") {
  const agreed_record forged{"", "aa", 1};
  const agreed_record honest{"", "bb", 9};
  const agreed_record other{"", "cc", 8};
  std::vector<actors::host_statement> all{{0, 1, &forged}, {1, 1, &honest}, {2, 1, &other}};
  CHECK_FALSE(actors::backed_record(all, 1, false));
  CHECK(actors::middle_record(all).rounds == 8);
  all.push_back({3, 1, &honest});
  CHECK(actors::backed_record(all, 1, false).value().model_hash == "bb");
}

TEST_CASE("record choice: another model may be twice as far as own training has led") {
  const auto point = [](float x) { return messages::tensor(std::span<const float>(&x, 1)); };
  CHECK(actors::is_within_reach(point(13), point(11), point(10), 1));
  CHECK_FALSE(actors::is_within_reach(point(13.5F), point(11), point(10), 1));
  CHECK(actors::is_within_reach(point(19), point(11), point(10), 0.25));
  CHECK_FALSE(actors::is_within_reach(point(19.5F), point(11), point(10), 0.25));
  CHECK(actors::is_within_reach(point(33), point(11), {}, 1));
  CHECK_FALSE(actors::is_within_reach(point(10), {}, point(10), 1));
}
