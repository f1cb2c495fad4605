#include "transports/radio/radio.hpp"

#include <doctest/doctest.h>

#include <cmath>

using namespace starling::transports;
using namespace std::chrono_literals;
using enum starling::link::radio_class;

TEST_CASE("the air loses what overlaps, is too long or weak, or falls into a gap") {
  const radio slow({.kind = lora, .gap = 5s}, {});
  air medium(1);
  CHECK(medium.carry({0, 1, 0s, 52}, slow) == air::fate::too_long);
  CHECK(medium.carry({0, 1, 0s, 51}, slow) == air::fate::heard);
  CHECK(medium.carry({1, 0, 1s, 1}, slow) == air::fate::half_duplex);
  CHECK(medium.carry({2, 1, 2s, 1}, slow) == air::fate::collided);
  CHECK(medium.carry({0, 1, 56s, 1}, slow) == air::fate::in_gap);
  CHECK(medium.carry({0, 1, 61s, 1}, radio({.kind = lora, .snr_db = -35}, {})) == air::fate::faded);
  const radio busy({.kind = wifi, .loss = 0.2, .load = 0.5}, {});
  int heard = 0;
  for (int i = 100; i < 10'100; ++i)
    heard += medium.carry({0, 1, i * 1s, 9}, busy) == air::fate::heard;
  CHECK(std::abs(heard - 8000 * std::exp(-1)) < 140);  // three deviations
}

TEST_CASE("on virtual time BLE is paced, and its MTU rises after the first packet") {
  const auto edge = make_radio_link(radio({.kind = ble}, {}), 1, 1);
  std::vector<starling::messages::duration> arrivals;
  edge->carry({{0}, {1}, {20 + 3 * 244}}, 1s, arrivals);
  CHECK(arrivals.at(0) == 30ms);
  edge->carry({{0}, {1}, {1}}, 1s, arrivals);
  CHECK(arrivals.at(0) == 37500us);
}

TEST_CASE("a KISS modem's longer preamble counts as airtime") {
  const auto extra = [](std::size_t rate) {
    const radio plain({.kind = lora, .data_rate = rate}, {});
    const radio kiss({.kind = lora, .data_rate = rate, .modem = starling::link::modem_kind::kiss},
                     {});
    return kiss.airtime(20) - plain.airtime(20);
  };
  CHECK(extra(5) == (24 - 8) * 1024us);
  CHECK(extra(0) == (18 - 8) * 32768us);
}

TEST_CASE("a wire is paced at ten bits a byte at its baud rate") {
  CHECK(radio({}, {}).airtime(91) == 100 * 87us);
  CHECK(radio({.baud = 9600}, {}).airtime(91) == 100 * 1042us);
}
