#include <doctest/doctest.h>

#include "deploy/library/process/event_lines.hpp"

using namespace starling;

TEST_CASE("event lines: an event of each cause is read back, in pieces of any size") {
  for (const auto cause : all_run_causes()) {
    const run_event event{run_event::kind::ended,
                          {cause, "age"},
                          "north",
                          "south",
                          "a\nb \xff",
                          true,
                          7,
                          0.5,
                          0.25,
                          40,
                          {{"dice", 1}},
                          {{"training", 2}},
                          "west"};
    deploy::event_reader reader;
    std::vector<run_event> found;
    for (const char letter : deploy::to_line(event)) found = reader.read({&letter, 1});
    REQUIRE(found.size() == 1);
    CHECK(found[0].why == event.why);
    CHECK(deploy::to_line(found[0]) == deploy::to_line(event));
  }
}

TEST_CASE("event lines: what is no event is skipped, and a later release's cause is unspecified") {
  const auto found = deploy::event_reader().read(
      "round 3\n[1]\n{\"event\":\"paused\"}\n{\"event\":\"ended\",\"round\":-1}\n" +
      std::string(100'000, '[') +
      "\n{\"event\":\"warning\",\"cause\":\"moon_phase\",\"more\":1}\n");
  REQUIRE(found.size() == 1);
  CHECK(found[0].what == run_event::kind::warning);
  CHECK(found[0].why.cause == run_cause::unspecified);
}
