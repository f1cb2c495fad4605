#include "actors/network/host/wire/transfer_progress.hpp"

#include <doctest/doctest.h>

using namespace starling;
using namespace std::chrono_literals;

TEST_CASE("a transfer is waited for and shown, until the round's bytes are used up") {
  actors::transfer_progress progress;
  const auto at = [&](int second, std::uint64_t round) {
    return progress.note(1024, round, {12 << 10}, messages::time_point(second * 1s));
  };
  CHECK(!at(0, 1).slow);
  for (int second = 1; second <= 12; ++second) {
    const auto seen = at(second, 1);
    CHECK(seen.wait == 2s);
    CHECK(seen.slow);
    CHECK(
        seen.news ==
        (second == 10 ? "still transferring: 11 KiB sent and received in 10 s of this round" : ""));
  }
  CHECK(at(13, 1).wait == 0s);
  CHECK(at(14, 2).wait == 1s);
  CHECK(at(1000, 2).wait == actors::transfer_progress::wait_max);
}

TEST_CASE("bytes that earlier rounds have not used are waited for, up to the largest backlog") {
  const auto parts_awaited = [](std::uint64_t rounds_closed, std::uint64_t used_at_first) {
    const actors::transfer_progress::allowance limit{.round_bytes = 10, .backlog_bytes = 50};
    actors::transfer_progress progress;
    progress.note(used_at_first, 0, limit, {});
    int parts = 0;
    while (progress.note(1, rounds_closed, limit, {}).wait > 0s) ++parts;
    return parts;
  };
  CHECK(parts_awaited(1, 10) == 11);
  CHECK(parts_awaited(1, 4) == 17);
  CHECK(parts_awaited(3, 4) == 37);
  CHECK(parts_awaited(1000, 4) == 61);
}
