#include "transports/radio/lora.hpp"

#include <doctest/doctest.h>

#include <fstream>

#include "tests/support/places.hpp"

using namespace starling::transports;
using enum starling::link::lora_region;

TEST_CASE("time on air is that of the published formula, to the microsecond") {
  std::ifstream file(support::data_folder() / "lora" / "toa-vectors.csv");
  if (!file.ignore(200, '\n')) {
    MESSAGE("skipped: no lora in STARLING_TEST_DATA");
    return;
  }
  lora_modulation m;
  std::size_t bytes = 0, rows = 0;
  long time = 0;
  for (char c = 0;
       file >> m.spreading_factor >> c >> m.bandwidth_khz >> c >> m.coding_denominator >> c >>
       bytes >> c >> m.preamble_symbols >> c >> m.implicit_header >> c >> m.crc >> c >> time;
       ++rows) {
    REQUIRE(m.time_on_air(bytes).count() == time);
  }
  CHECK(rows == 1188);
}

TEST_CASE("a channel has the duty cycle of the sub-band that all of it lies in") {
  CHECK(duty_cycle(eu868, 868.1, 125) == 0.01);
  CHECK(duty_cycle(eu868, 869, 125) == 0.001);
  CHECK(duty_cycle(eu868, 869.525, 250) == 0.1);
  CHECK_FALSE(duty_cycle(eu868, 868.1, 250));
  CHECK_FALSE(duty_cycle(us915, 868.1, 125));
}

TEST_CASE("the data rate rises with the margin and falls with silence") {
  adaptive_data_rate rate(eu868, 0);
  for (int i = 0; i < 20; ++i) rate.heard(-3);
  CHECK(rate.rate().modulation.spreading_factor == 10);
  for (int i = 0; i < 4; ++i) rate.unanswered();
  CHECK(rate.rate().modulation.spreading_factor == 11);
  for (int i = 0; i < 40; ++i) rate.heard(40);
  CHECK(&rate.rate() == &data_rates(eu868)[5]);
}

TEST_CASE("a full uplink keeps the dwell time, and downlinks have their own limits") {
  using enum starling::link::lora_region;
  for (const auto region : {as923, au915}) {
    for (const auto& rate : data_rates(region).subspan(2))
      CHECK(rate.modulation.time_on_air(rate.payload_max + lora_overhead_bytes).count() <= 400'000);
  }
  CHECK(data_rates(us915)[0].payload_max == 11);
  for (const auto region : {as923, au915}) CHECK(data_rates(region, false)[0].payload_max == 51);
  CHECK(downlink_rates(as923, false)[2].payload_max == 51);
  CHECK(downlink_rates(us915)[8].payload_max == 53);
  CHECK(downlink_rates(au915)[9].payload_max == 129);
}
