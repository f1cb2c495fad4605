#include "actors/privacy/private_data.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <memory>

using namespace starling;

namespace {

optimizers::data_split distinct_rows(std::size_t count) {
  auto rows = std::make_shared<optimizers::dataset>();
  rows->features = 1;
  rows->classes = 2;
  for (std::size_t i = 0; i < count; ++i) {
    rows->inputs.push_back(static_cast<float>(i));
    rows->targets.push_back(static_cast<float>(i % 2));
  }
  return {rows, rows};
}

}  // namespace

TEST_CASE("what a private host tells others depends on its declaration, and not on its rows") {
  const auto told = actors::public_schema_hash(distinct_rows(10));
  CHECK(told == actors::public_schema_hash(distinct_rows(99)));
  auto scaled = distinct_rows(10);
  scaled.scaling = {{1}, {2}};
  CHECK(told != actors::public_schema_hash(scaled));
}

TEST_CASE("in a private run a site's rows stay with its own nodes") {
  auto data = distinct_rows(100);
  data.members = {{"a", 40, 0, 1}, {"elsewhere", 0, 0, 1}, {"b", 60, 0, 2}};
  const auto shares = actors::private_shares(data, {}, 4);
  REQUIRE(shares.size() == 4);
  CHECK(shares[0].size() == 40);
  CHECK(std::ranges::max(shares[0]) == 39);
  CHECK(shares[1].empty());
  CHECK(shares[2].size() + shares[3].size() == 60);
  CHECK_THROWS(static_cast<void>(actors::private_shares(data, {}, 3)));
}
