#include "actors/jobs/store/worker_rows.hpp"

#include <doctest/doctest.h>

#include "tests/actors/jobs/store/store_fixture.hpp"

using namespace starling;
using namespace starling::actors;
using namespace starling::store_testing;

TEST_CASE("telemetry survives its JSON, and a field of the wrong type is invalid") {
  const messages::worker_telemetry telemetry{"name", 12.5, 1000.0, 0.25, {"gpu"}};
  CHECK(telemetry_from(telemetry_json(telemetry)) == telemetry);
  for (const char* field : {"name", "free_mb", "cpu_percent", "load", "capabilities"}) {
    auto wrong = telemetry_json(telemetry);
    wrong[field] = json_value::object();
    CHECK(fault_of([&] { telemetry_from(wrong); }) == "invalid");
  }
}

TEST_CASE("only started, answered and lost assignments have a stored name") {
  using enum assignment_state;
  for (const auto state : {started, answered, lost}) {
    auto read = waiting;
    from_name(stored_name(state).value(), read);
    CHECK(read == state);
  }
  for (const auto state : {waiting, sent, revoked}) CHECK_FALSE(stored_name(state));
  auto read = waiting;
  CHECK(fault_of([&] { from_name("waiting", read); }) == "failed");
  CHECK(fault_of([] { peer_id_from("abc"); }) == "invalid");
}
