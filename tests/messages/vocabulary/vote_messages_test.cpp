#include "messages/vocabulary/vote_messages.hpp"

#include <doctest/doctest.h>

#include "tests/messages/vocabulary/print.hpp"

using namespace starling::messages;

TEST_CASE("votes may cross CAF, and print as what they are") {
  static_assert(serialisable_by_caf<vote_message>);
  CHECK(to_text(candidacy{{3}, {2}, {{std::byte{0xab}}}}) == "candidacy(3, 2, ab000000)");
  CHECK(to_text(pledge{{3}, {2}, {{std::byte{0xab}}}, {1}, {{{{std::byte{0xab}}}, {1}}}}) ==
        "pledge(3, 2, ab000000, 1, [(ab000000, 1)])");
  CHECK(to_text(vote_message{commit{{3}, {2}, {}}}) == "commit(3, 2, 00000000)");
}
