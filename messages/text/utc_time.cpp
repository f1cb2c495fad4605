#include "messages/text/utc_time.hpp"

#include <algorithm>
#include <cstdint>

namespace starling::messages {

namespace {

constexpr std::size_t iso_date_length = 10;

}  // namespace

std::string format_iso_time(std::chrono::sys_seconds time) {
  namespace chrono = std::chrono;
  constexpr chrono::sys_seconds end_of_year_9999(chrono::seconds(253'402'300'799));
  time = std::clamp(time, chrono::sys_seconds(), end_of_year_9999);
  const auto midnight = chrono::floor<chrono::days>(time);
  const chrono::year_month_day date(midnight);
  const auto of_day = (time - midnight).count();
  const auto two_digits = [](std::int64_t n) { return (n < 10 ? "0" : "") + std::to_string(n); };
  return std::to_string(static_cast<int>(date.year())) + '-' +
         two_digits(static_cast<unsigned>(date.month())) + '-' +
         two_digits(static_cast<unsigned>(date.day())) + 'T' + two_digits(of_day / 3600) + ':' +
         two_digits(of_day / 60 % 60) + ':' + two_digits(of_day % 60);
}

std::string format_utc_time(std::chrono::sys_seconds time) {
  auto text = format_iso_time(time);
  text[iso_date_length] = ' ';
  return text + " UTC";
}

std::string format_utc_date(std::chrono::sys_seconds time) {
  return format_iso_time(time).substr(0, iso_date_length);
}

}  // namespace starling::messages
