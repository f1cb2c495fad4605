#include "actors/audit/retention/expiry_record.hpp"

#include <doctest/doctest.h>

#include <array>
#include <chrono>
#include <string>

#include "messages/text/base64.hpp"

using namespace starling;
using namespace starling::actors;

namespace {

constexpr messages::wall_time day_two(std::chrono::days(2));

/// A log of three records, of which the second says: two days from 1970.
expiry_record expiry_on_day_two() {
  const auto line = log_line(retention_record({2}), 1, {}, std::array<std::byte, 1>{});
  return {day_two, {"run.json"}, line, {{}, messages::leaf_hash(messages::text_bytes(line)), {}}};
}

}  // namespace

TEST_CASE("an expiry record has one encoding") {
  const auto text = to_json(expiry_on_day_two());
  CHECK(*parse_expiry(text) == expiry_on_day_two());
  CHECK(!parse_expiry(text + ' '));
  for (std::size_t size = 0; size < text.size(); ++size) CHECK(!parse_expiry(text.substr(0, size)));
}

TEST_CASE("a deletion is an expiry only once the date has passed, by both clocks") {
  constexpr std::chrono::microseconds moment(1);
  auto record = expiry_on_day_two();
  CHECK(check_expiry(record, true, day_two)->due() == day_two);
  CHECK(check_expiry(record, true, day_two - moment).error().find("early") != std::string::npos);
  record.time -= moment;
  CHECK(!check_expiry(record, true, day_two + std::chrono::days(1)));
}

TEST_CASE("only the retention that the log ends with allows an expiry") {
  auto changed = expiry_on_day_two();
  changed.retention_line = log_line(retention_record({1}), 1, {}, std::array<std::byte, 1>{});
  CHECK(!check_expiry(changed, true, day_two));
  auto resumed = expiry_on_day_two();
  resumed.leaves.emplace_back();
  CHECK(!check_expiry(resumed, true, day_two));
  resumed.leaves.resize(1);
  CHECK(!check_expiry(resumed, false, day_two));
}
