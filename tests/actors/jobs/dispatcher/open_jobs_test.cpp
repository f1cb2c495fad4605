#include "actors/jobs/dispatcher/open_jobs.hpp"

#include <doctest/doctest.h>

#include "tests/actors/jobs/dispatcher/dispatcher_fixture.hpp"

using namespace starling;
using namespace starling::dispatcher_testing;
using namespace std::chrono_literals;

TEST_CASE_FIXTURE(
    store_in_a_folder,
    "a small slice travels inline, and a large one can be fetched while a job has it") {
  std::string input;
  for (int i = 0; input.size() < 200'000; ++i) input += std::to_string(i);
  const auto what = bytes_job({.input = input, .record_bytes = 1});
  const auto first = submit("first", what), second = submit("second", what);
  open_jobs open(store);
  CHECK(open.restore().jobs.at(0).job.task_hash == sha256(as_text(described(what))));

  const auto small = open.assignment({first, {"first"}, 10, 65'536});
  CHECK(small.task == as_text(described(what)));
  CHECK(small.input.bytes == shared(input.substr(10, 65'536)));
  const auto slice = input.substr(10, 65'537);
  CHECK_FALSE(open.content(sha256(slice)));
  CHECK(open.assignment({first, {"first"}, 10, 65'537}).input.hash == sha256(slice));
  CHECK(open.assignment({second, {"second"}, 10, 65'537}).input.hash == sha256(slice));
  CHECK(open.assignment({second, {"second"}, 0, input.size()}).input.hash == sha256(input));

  open.erase("first");
  CHECK(open.content(sha256(slice)) == slice);
  open.erase("second");
  CHECK_FALSE(open.content(sha256(slice)));
  CHECK(open.content(sha256("module")) == "module");
}
