#include "actors/network/host/wire/link_meter.hpp"

#include <doctest/doctest.h>

using namespace starling;
using namespace std::chrono_literals;

namespace {

/// Sends as much as the window allows through a link, whose receiver credits each parcel.
struct metered_link {
  actors::link_meter meter;
  messages::time_point now, free_at;
  std::deque<std::pair<messages::time_point, std::size_t>> credits;
  std::size_t under_way = 0;

  /// Returns the share of the bandwidth that was used.
  double run(double rate, messages::duration delay, std::chrono::seconds time) {
    double delivered = 0;
    for (const auto end = now + time; now < end; credits.pop_front()) {
      for (auto size = meter.parcel_size(); under_way + size <= meter.window(); under_way += size) {
        meter.sent(size, now);
        free_at = std::max(free_at, now) + std::chrono::duration_cast<messages::duration>(
                                               1s * (static_cast<double>(size) / rate));
        credits.emplace_back(free_at + delay, size);
      }
      now = credits.at(0).first;
      meter.credited(credits[0].second, now);
      under_way -= credits[0].second;
      delivered += static_cast<double>(credits[0].second);
    }
    return delivered / rate / static_cast<double>(time.count());
  }
};

}  // namespace

TEST_CASE("a window fills any link, and keeps its queue short") {
  for (const double rate : {250e3, 1.25e6, 12.5e6, 125e6}) {
    for (const auto delay : {1ms, 50ms, 300ms}) {
      metered_link link;
      CHECK(link.run(rate, delay, 60s) > 0.95);
      CHECK(link.meter.rate() == doctest::Approx(rate).epsilon(0.05));
      CHECK(link.free_at - link.now < 1500ms);
    }
  }
}

TEST_CASE("a window follows a link that gets slower, and faster again") {
  metered_link link;
  link.run(12.5e6, 50ms, 10s);
  link.run(250e3, 50ms, 200s);
  CHECK(link.free_at - link.now < 1500ms);
  CHECK(link.run(12.5e6, 50ms, 60s) > 0.95);
}

TEST_CASE("false credit is harmless") {
  actors::link_meter meter;
  meter.sent(1 << 19, {});
  CHECK(meter.credited(~std::uint64_t{0}, messages::time_point(60s)));
  CHECK(meter.window() == 3 * (1 << 19) + (1 << 19) / 300);  // three round trips, and 0.2 s
  CHECK(!meter.credited(1 << 20, messages::time_point(61s)));
}
