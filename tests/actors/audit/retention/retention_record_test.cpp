#include "actors/audit/retention/retention_record.hpp"

#include <doctest/doctest.h>

#include <array>
#include <chrono>
#include <string>

#include "actors/system/output_place_driver.hpp"

using namespace starling;
using namespace starling::actors;

TEST_CASE("a retention record is read back, and is due its days after it was logged") {
  const retention_policy policy{30, {"run.json", "state/checkpoint"}, "evidence/"};
  const messages::wall_time time(std::chrono::seconds(1'700'000'000));
  const auto read =
      parse_retention_line(log_line(retention_record(policy), 7, time, std::array<std::byte, 1>{}));
  REQUIRE(read);
  CHECK(read->index == 7);
  CHECK(read->policy == policy);
  CHECK(utc_text(read->due()) == "2023-12-14 22:13:20 UTC");
}

TEST_CASE("a retention record with an impossible time or period is rejected") {
  const auto reads = [](const std::string& time, const std::string& days) {
    return parse_retention_line(R"({"index":0,"type":"retention","time_us":)" + time +
                                R"(,"days":)" + days + R"(,"files":[]})")
        .has_value();
  };
  CHECK(reads("0", "36500"));
  for (const char* days : {"0", "-1", "36501", "1.5", "1e300", "\"1\""}) CHECK(!reads("0", days));
  for (const char* time : {"-1", "9223372036854775807", "null"}) CHECK(!reads(time, "1"));
}

TEST_CASE("a retention covers its files, their abandoned parts and the evidence, and no more") {
  const retention_policy policy{1, {"state"}, "evidence/"};
  CHECK(policy.covers("state"));
  CHECK(policy.covers(part_of("state").string()));
  CHECK(policy.covers("evidence/node-1-to-0-round-2.evidence"));
  for (const char* name : {"state.ledger", "state.part-", "state2", "evidence/notes.txt",
                           "evidence/node-1/a.evidence", "node-1-to-0-round-2.evidence"}) {
    CHECK_MESSAGE(!policy.covers(name), name);
  }
}
