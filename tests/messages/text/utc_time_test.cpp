#include "messages/text/utc_time.hpp"

#include <doctest/doctest.h>

#include <array>
#include <ctime>

using namespace starling::messages;
using std::chrono::sys_seconds;

TEST_CASE("times in UTC are formatted as strftime formats them") {
  for (std::time_t seconds = 0; seconds < 253'402'300'800; seconds += seconds / 50 + 7) {
    std::tm parts{};
    std::array<char, 80> expected{};
    REQUIRE(std::strftime(expected.data(), expected.size(), "%FT%T|%F %T UTC|%F",
                          gmtime_r(&seconds, &parts)) > 0);
    const sys_seconds time{std::chrono::seconds(seconds)};
    CHECK(format_iso_time(time) + '|' + format_utc_time(time) + '|' + format_utc_date(time) ==
          expected.data());
  }
}

TEST_CASE("a time outside the calendar is shown as its limit") {
  CHECK(format_iso_time(sys_seconds::min()) == "1970-01-01T00:00:00");
  CHECK(format_iso_time(sys_seconds::max()) == "9999-12-31T23:59:59");
}
