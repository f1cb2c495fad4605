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
