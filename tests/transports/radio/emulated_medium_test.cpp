#include "transports/radio/emulated_medium.hpp"

#include <doctest/doctest.h>

#include "tests/transports/radio/echoing_agent.hpp"

using namespace starling::transports;
using namespace std::chrono_literals;
using starling::messages::agent_address;

namespace {

struct field {
  emulated_medium medium;
  std::vector<echoing_agent*> boards;

  void add(agent_address listens_to, std::size_t data_rate = 5) {
    auto board = std::make_unique<echoing_agent>(listens_to);
    boards.push_back(board.get());
    const starling::link::radio options{.kind = starling::link::radio_class::lora,
                                        .data_rate = data_rate};
    medium.add_station(
        {static_cast<std::uint32_t>(2 * boards.size())},
        {packet_line(std::move(board)),
         std::make_shared<radio>(options, starling::link::lora_region::eu868), air(1)});
  }
  /// Its answer begins a second after it has ended, and lasts 51 ms.
  bool poll(std::size_t station, radio_time start) {
    return medium.send(station, {medium.address(station), std::vector<std::byte>(6)}, start);
  }
  std::size_t answers(std::size_t station, radio_time now = 1min) {
    return std::ranges::count(medium.receive(station, now), false, &radio_packet::is_lost);
  }
};

}  // namespace

TEST_CASE_FIXTURE(field, "all boards at a packet's data rate hear it, and its addressee answers") {
  add({2});
  add({4});
  add({6}, 3);
  CHECK(poll(1, 0s));
  CHECK((boards[0]->frames_heard == 1 && boards[1]->frames_heard == 1));
  CHECK(boards[2]->frames_heard == 0);
  CHECK(answers(1, 1s) == 0);
  CHECK(answers(0) == 0);
  CHECK(answers(1) == 1);
}

TEST_CASE_FIXTURE(field, "two answers that overlap are both lost") {
  add({2});
  add({2});
  CHECK(poll(0, 0s));
  CHECK(medium.receive(0, 1min).size() == 2);
  CHECK(poll(0, 2min));
  CHECK(answers(0, 3min) == 0);
}

TEST_CASE_FIXTURE(field, "a gateway that sends into an answer is not heard, and does not hear it") {
  add({2});
  add({4});
  CHECK(poll(0, 0s));
  CHECK_FALSE(poll(1, 1060ms));
  CHECK((boards[0]->frames_heard == 1 && boards[1]->frames_heard == 1));
  CHECK(poll(1, 2s));
  CHECK(answers(0) == 0);
  CHECK(answers(1) == 1);
}
