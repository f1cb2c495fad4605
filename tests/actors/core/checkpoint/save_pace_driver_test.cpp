#include "actors/core/checkpoint/save_pace_driver.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>

using namespace starling;
using namespace std::chrono_literals;

namespace {

struct saving_costs {
  messages::duration round, copy, write;
};

/// A member that has always begun the next round when the monitor hears of one.
struct paced_run {
  paced_run(actors::save_pace_options options, saving_costs given)
      : costs(given), pace(options, [this] { return now; }) {}

  /// Returns whether the round was kept.
  bool step() {
    const messages::round_number r{++round};
    gate.begun(r);
    now += round % 3 == 0 ? costs.round * 3 / 2 : costs.round * 3 / 4;
    const bool is_kept = pace.keeps(r);
    if (is_kept) pace.count_copy(spend(costs.copy));
    gate.begun({round + 1});
    const bool keeps_next = pace.keeps({round + 1});
    if (pace.round_closed(r, false, gate)) {
      REQUIRE(is_kept);
      longest_gap = std::max(longest_gap, now - written_at);
      written_at = now;
      pace.count_write(spend(costs.write));
    }
    REQUIRE(pace.keeps({round + 1}) == keeps_next);
    return is_kept;
  }
  void run_for(messages::duration span) {
    for (const auto end = now + span; now < end;) step();
    longest_gap = std::max(longest_gap, now - written_at);
  }
  [[nodiscard]] double share() const {
    return std::chrono::duration<double>(saving) / now.time_since_epoch();
  }

  messages::time_point spend(messages::duration span) {
    saving += span;
    now += span;
    return now - span;
  }

  saving_costs costs;
  messages::time_point now, written_at;
  messages::duration saving{}, longest_gap{};
  std::uint64_t round = 0;
  actors::round_gate gate;
  actors::save_pace pace;
};

}  // namespace

TEST_CASE("save pace: a small model is written each minute") {
  for (const saving_costs costs : {saving_costs{200ms, 20us, 5ms}, saving_costs{20ms, 1ms, 30ms}}) {
    paced_run run({.interval = 1min}, costs);
    run.run_for(10min);
    CHECK(run.longest_gap < 1min + costs.round);  // rounds vary by half their length
    CHECK(run.longest_gap > 59s);
    CHECK(run.share() < 0.02);
  }
}

TEST_CASE("save pace: the interval follows the cost, so that saving takes at most 2 %") {
  for (const saving_costs costs : {saving_costs{1s, 300ms, 2s}, saving_costs{2s, 10ms, 9s}}) {
    paced_run run({.interval = 1min}, costs);
    run.run_for(3h);
    CHECK(run.share() < 0.02);
    CHECK(run.longest_gap < 100 * costs.write + 200 * costs.copy + 2 * costs.round);
  }
}

TEST_CASE("save pace: a large state is copied in the first rounds only if they are long") {
  const actors::save_pace_options large{
      .interval = 1min, .copy_seconds_guess = 0.6, .write_seconds_guess = 1.8};
  paced_run brief(large, {300ms, 700ms, 2s});
  for (int i = 0; i < 30; ++i) {
    brief.run_for(10s);
    CHECK(brief.share() < 0.02);
  }
  CHECK(brief.written_at.time_since_epoch() > 1min);
  paced_run slow(large, {5min, 700ms, 2s});
  CHECK(slow.step());
}

TEST_CASE("save pace: a private run keeps each round, and writes as often as its share allows") {
  paced_run run({.interval = 0s, .write_share = 0.08, .copy_share = 1}, {100ms, 1ms, 40ms});
  for (int i = 0; i < 1000; ++i) REQUIRE(run.step());
  CHECK(run.longest_gap < 700ms);
  CHECK(run.share() < 0.1);
}

TEST_CASE("save pace: a stop waits for a round that is kept, but not for ever") {
  for (const bool is_stuck : {false, true}) {
    paced_run run({}, {1s, 300ms, 0s});
    for (int i = 0; i < 40; ++i) run.step();
    REQUIRE_FALSE(run.pace.may_stop(run.gate));
    if (is_stuck) {
      run.now += 10s;
    } else {
      CHECK_FALSE(run.step());  // it had begun
      CHECK_FALSE(run.pace.may_stop(run.gate));
      CHECK(run.step());
    }
    CHECK(run.pace.may_stop(run.gate));
  }
  paced_run cheap({}, {1s, 1ms, 0s});
  cheap.step();
  CHECK(cheap.pace.may_stop(cheap.gate));
}

TEST_CASE("save pace: a member that has sat out a kept round saves in its next") {
  paced_run run({}, {1s, 300ms, 0s});
  for (int i = 0; i < 70; ++i) run.step();
  CHECK(run.pace.keeps({61}, {71}));
  CHECK_FALSE(run.pace.keeps({65}, {71}));
}
