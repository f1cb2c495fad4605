#include "actors/audit/log/log_records.hpp"

#include <doctest/doctest.h>

#include <array>
#include <limits>

using namespace starling;
using namespace starling::actors;

TEST_CASE("a line of the audit log has its index, type, time and salt before its content") {
  const std::array salt{std::byte{0xab}, std::byte{1}};
  const messages::wall_time time{std::chrono::microseconds(12)};
  CHECK(log_line(witness_record("b\n\xff", "fork"), 3, time, salt) ==
        R"({"index":3,"type":"witness","time_us":12,"salt":"ab01","host":"b\n)"
        "\xef\xbf\xbd"
        R"(","finding":"fork"})");
}

TEST_CASE("the record of a round names participants, hosts, model and epsilon") {
  round_report round;
  round.round = 2;
  round.accepted = 4;
  round.loss = 0.5;
  round.accuracy = std::numeric_limits<double>::quiet_NaN();
  round.counted = {{0, 1}, {0, 1}, {0, 1}, {0, 0}, {0, 1}};
  round.hosts = {host_state::self, host_state::disconnected, host_state::connected};
  round.epsilon = 1.25;
  CHECK(round_record(round, {"a", "b", "c"}, "ff").content ==
        R"({"round":2,"accepted":4,"participants":"0-2,4","hosts":["a","c"],"model_hash":"ff",)"
        R"("loss":0.5,"accuracy":null,"epsilon":1.25})");
}

TEST_CASE("the log of a run with seeded noise says that it is not private") {
  CHECK(start_record({.seeded_noise = true}).content.find("not_private") != std::string::npos);
  CHECK(start_record({}).content.find("not_private") == std::string::npos);
}

TEST_CASE("a result is read back from its line, and nothing else is taken for one") {
  const file_digests files = {{"run.json", "00"}};
  const auto read = parse_result_line(log_line(result_record({}, files), 0, {}, {}));
  REQUIRE(read);
  CHECK(read->succeeded);
  CHECK(read->files == files);
  CHECK(!parse_result_line(log_line(start_record({}), 0, {}, {})));
  CHECK(!parse_result_line(R"({"type":"result","succeeded":true,"files":[1]})"));
  CHECK(!parse_result_line(std::string(100'000, '[') + std::string(100'000, ']')));
}
