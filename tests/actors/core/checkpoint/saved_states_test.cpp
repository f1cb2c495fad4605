#include "actors/core/checkpoint/saved_states.hpp"

#include <doctest/doctest.h>

using namespace starling;
using actors::saved_states;

namespace {

/// The state is the number of its round.
void save_round(saved_states& into, std::uint32_t member, std::uint8_t round) {
  actors::member_report report;
  report.member = {member};
  report.round = {round};
  report.state = {std::byte{round}};
  into.add(report);
}

/// By member; 0: no state.
std::vector<int> rounds_saved_in(const actors::checkpoint& c) {
  std::vector<int> rounds;
  rounds.reserve(c.states.size());
  for (const auto& state : c.states) rounds.push_back(state.empty() ? 0 : int(state.front()));
  return rounds;
}

}  // namespace

TEST_CASE("a checkpoint has the last state of each member up to its round") {
  saved_states all(4, 10);
  for (std::uint8_t round = 1; round <= 22; ++round) save_round(all, 0, round);  // ahead
  for (std::uint8_t round = 1; round <= 7; ++round) save_round(all, 1, round);   // behind
  save_round(all, 2, 4);
  save_round(all, 2, 13);  // it skipped the checkpoint's round
  CHECK(rounds_saved_in(all.assemble({10})) == std::vector{10, 7, 4, 0});
  save_round(all, 1, 8);
  CHECK(all.changed_by({20}));
  CHECK(rounds_saved_in(all.assemble({20})) == std::vector{20, 8, 13, 0});
  CHECK_FALSE(all.changed_by({21}));
}

TEST_CASE("a resumed run keeps the saved state of a member until it saves again") {
  saved_states before(2, 10);
  save_round(before, 0, 10);
  save_round(before, 1, 6);
  saved_states after(2, 5);
  after.resume(before.assemble({10}));
  save_round(after, 0, 15);
  CHECK(rounds_saved_in(after.assemble({15})) == std::vector{15, 6});
}

TEST_CASE("the later states of a member that goes back to an earlier round are dropped") {
  saved_states all(1, 10);
  save_round(all, 0, 35);
  save_round(all, 0, 21);
  CHECK(rounds_saved_in(all.assemble({40})) == std::vector{21});
}

TEST_CASE("the states of a spared round outlast later ones") {
  saved_states all(2, 1);
  for (std::uint8_t round = 1; round <= 9; ++round) {
    save_round(all, 0, round);
    if (round % 3 == 0) save_round(all, 1, round);
    all.forget_before({round}, {round < 4 ? 0U : 4U});
  }
  CHECK(rounds_saved_in(all.assemble({4})) == std::vector{4, 3});
  CHECK(rounds_saved_in(all.assemble({8})) == std::vector{4, 3});  // those between are gone
  CHECK(rounds_saved_in(all.assemble({9})) == std::vector{9, 9});
}
