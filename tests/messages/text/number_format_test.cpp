#include "messages/text/number_format.hpp"

#include <doctest/doctest.h>

#include <limits>

using namespace starling::messages;

TEST_CASE("figures are written with few digits and a unit") {
  CHECK(describe(measure::real, 0.123456) == "0.1235");
  CHECK(describe(measure::real, 1234.56) == "1235");
  CHECK(describe(measure::real, 1.5e-7) == "1.50e-07");
  CHECK(describe(measure::real, 0) == "0");
  CHECK(describe(measure::fraction, 0.97123) == "97.12 %");
  CHECK(describe(measure::count, 999) == "999");
  CHECK(describe(measure::count, 1'234'567) == "1.23 M");
  CHECK(describe(measure::bytes, 512) == "512 B");
  CHECK(describe(measure::bytes, 47'395'635) == "45.2 MiB");
  CHECK(describe(measure::seconds, 0.000'83) == "830 µs");
  CHECK(describe(measure::seconds, 12.34) == "12.3 s");
  CHECK(describe(measure::seconds, 192) == "3 min 12 s");
  CHECK(describe(measure::seconds, 7500) == "2 h 5 min");
  CHECK(describe(measure::seconds, 180'000) == "2 d 2 h");
  CHECK(describe(measure::real, std::numeric_limits<double>::quiet_NaN()) == "–");
  CHECK(describe(measure::real, std::numeric_limits<double>::infinity(), "-") == "-");
}

TEST_CASE("long numbers are grouped by thousands") {
  CHECK(grouped(0) == "0");
  CHECK(grouped(999) == "999");
  CHECK(grouped(1000) == "1,000");
  CHECK(grouped(12'345'678) == "12,345,678");
}

TEST_CASE("a number rounds to the digits asked for and never to minus zero") {
  CHECK(fixed(2.345, 1) == "2.3");
  CHECK(fixed(-0.04, 1) == "0.0");
  CHECK(fixed(1e300, 0).size() == 301);
}
