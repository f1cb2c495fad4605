#include "actors/jobs/worker/result_outbox.hpp"

#include <doctest/doctest.h>

#include "actors/jobs/format/signed_document.hpp"
#include "actors/network/peer/interface/peer_ticket.hpp"
#include "tests/actors/jobs/worker/assignments.hpp"

using namespace starling;
using namespace starling::actors;
using namespace starling::worker_testing;

namespace {

struct outbox_fixture {
  std::shared_ptr<const messages::identity> self = identity_from(entropy_from_seed(1));
  result_outbox outbox{self};
  worker_effects out;

  void add(std::uint32_t number, shard_outcome outcome) {
    outbox.add({shard(number), "hash of the task", {2, shared("in")}, std::move(outcome)},
               messages::wall_time(std::chrono::milliseconds(1234)), out);
  }
};

}  // namespace

TEST_CASE_FIXTURE(outbox_fixture, "a result carries the receipt that signed_json would write") {
  add(3, {{task_status::ok, "out", 70, 65536}, "compiled"});
  const auto result = outbox.take_unsent().results.at(0);
  const json_value fields{{"job", "job"},
                          {"shard", 3},
                          {"first", 30},
                          {"items", 10},
                          {"task_hash", "hash of the task"},
                          {"input_hash", sha256("in")},
                          {"output_hash", sha256("out")},
                          {"status", "ok"},
                          {"time", 1234},
                          {"instructions", 70},
                          {"peak_memory_bytes", 65536},
                          {"engine", "compiled"}};
  const auto expected = signed_json("receipt", fields, *self);
  CHECK(result.statement == expected["statement"].get<std::string>());
  CHECK(messages::to_hex(result.signed_as.bytes()) == expected["signature"].get<std::string>());
  CHECK(messages::to_hex(result.key.bytes()) == expected["key"].get<std::string>());
  CHECK((result.output == messages::shard_data{3, shared("out")}));
  CHECK(out.empty());
}

TEST_CASE_FIXTURE(outbox_fixture,
                  "a result is sent once, again on request, and not once released") {
  add(0, {});
  add(1, {});
  CHECK(outbox.take_unsent().results.size() == 2);
  CHECK_FALSE(outbox.has_unsent());
  for (const std::uint32_t number : {0U, 1U, 1U, 7U}) outbox.repeat(shard(number));
  outbox.release(shard(0), out);
  const auto repeated = outbox.take_unsent().results;
  REQUIRE(repeated.size() == 1);
  CHECK((repeated[0].id == shard(1)));
  CHECK(outbox.size() == 1);
}

TEST_CASE_FIXTURE(outbox_fixture,
                  "a large output and a command's files are pinned until released") {
  const std::string large(messages::job_inline_bytes_max + 1, 'x');
  add(0, {{task_status::ok, large}, "command", {{sha256("file"), shared("file")}}});
  CHECK((outbox.take_unsent().results.at(0).output ==
         messages::shard_data{large.size(), {}, sha256(large)}));
  const auto pins = all<put_content>(out);
  REQUIRE(pins.size() == 2);
  outbox.release(shard(0), out);
  const auto unpins = all<unpin_content>(out);
  REQUIRE(unpins.size() == 2);
  for (std::size_t i = 0; i < pins.size(); ++i) {
    CHECK(pins[i].pin);
    CHECK((pins[i].id == id_of(text_of(pins[i].bytes))));
    CHECK((unpins[i].id == pins[i].id));
  }
}

TEST_CASE_FIXTURE(outbox_fixture, "an output above the limit makes the shard invalid") {
  add(0, {{task_status::ok, std::string(messages::job_output_bytes_max + 1, 'x')}});
  const auto result = outbox.take_unsent().results.at(0);
  CHECK(parse_object(result.statement).value("status", "") == "invalid");
  CHECK(text_of(result.output.bytes) == "the shard's output exceeds 4 MiB");
}
