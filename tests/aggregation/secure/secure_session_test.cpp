#include "aggregation/secure/secure_session.hpp"

#include <set>

#include <doctest/doctest.h>

#include "tests/aggregation/secure/test_bucket.hpp"

using namespace secure_test;

TEST_CASE("every field of a secure session changes its digest") {
  std::vector<secure_session> sessions(10, test_bucket().session);
  sessions[1].run.value[31] = std::byte{1};
  ++sessions[2].round;
  ++sessions[3].bucket;
  sessions[4].base_model.value[31] = std::byte{1};
  ++sessions[5].terms.size;
  ++sessions[6].terms.threshold;
  ++sessions[7].terms.colluders_max;
  ++sessions[8].dimension;
  std::swap(sessions[9].members[0], sessions[9].members[1]);
  std::set<secure_digest> digests;
  for (const auto& session : sessions) digests.insert(digest_of(session));
  CHECK(digests.size() == sessions.size());
}

TEST_CASE("a secure session needs secure terms, all ids and a dimension within the limit") {
  std::vector<secure_session> sessions(4, test_bucket().session);
  CHECK(is_valid(sessions[0]));
  sessions[0].terms.threshold = 2;
  sessions[1].members.pop_back();
  sessions[2].dimension = 0;
  sessions[3].dimension = secure_dimension_max + 1;
  for (const auto& session : sessions) CHECK_FALSE(is_valid(session));
  CHECK(to_string(secure_rejection::inconsistent) == "inconsistent");
}
