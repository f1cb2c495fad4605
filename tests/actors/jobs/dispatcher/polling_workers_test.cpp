#include "actors/jobs/dispatcher/polling_workers.hpp"

#include <doctest/doctest.h>

#include "actors/jobs/dispatcher/receipts.hpp"
#include "tests/actors/jobs/dispatcher/dispatcher_fixture.hpp"

using namespace starling;
using namespace starling::dispatcher_testing;
using namespace std::chrono_literals;

namespace {

struct with_polling_workers : dispatcher_on_virtual_time {
  static worker_session session(std::uint64_t worker) { return {key_of(worker)->id(), "process"}; }

  reply_slot<std::optional<polled_shard>> claim(std::uint64_t worker) {
    ask<job_request::report>(session(worker), telemetry);
    return ask<job_request::claim, std::optional<polled_shard>>(session(worker), 2s);
  }
  reply_slot<> post(std::uint64_t worker, const polled_shard& shard, const std::string& output,
                    std::uint64_t signer) {
    const auto& said = shard.statement;
    const messages::shard_assignment assignment{
        {said["job"], said["shard"], said["first"], said["items"]}, as_text(said["task"])};
    const auto verified = verified_result(receipt_for(assignment, output, signer), output);
    return ask<job_request::answer>(session(worker), verified.signer, verified.answer);
  }
};

}  // namespace

TEST_CASE_FIXTURE(
    with_polling_workers,
    "a poll ends with nothing after its time, or with a signed shard as soon as there is one") {
  const auto empty = claim(1);
  pass(2s);
  CHECK_FALSE(empty.value());
  const auto poll = claim(1);
  CHECK(poll.outcome() == "waiting");
  const auto what = sum_job({1, 2});
  const auto id = submit(what);
  const auto sent = parse_object(signed_shard_text(poll.value().value(), *key_of(0)));
  auto shard = verified_json("shard", sent["shard"]);
  CHECK(from_base64(sent["input_base64"].get<std::string>()) == what.input);
  CHECK(shard["input_hash"] == what.input_hash);
  CHECK(shard["task"] == described(what));
  CHECK(shard["member"] == messages::to_hex(key_of(1)->id().bytes()));
  CHECK(shard["expires"] == 3'600'000 + 2000 + 60'000);
  CHECK(ask<job_request::is_wanted, bool>(session(1), id).value());
  ask<job_request::cancel, job_report>(id);
  CHECK_FALSE(ask<job_request::is_wanted, bool>(session(1), id).value());
}

TEST_CASE_FIXTURE(with_polling_workers,
                  "a polling worker's result counts once, also after a restart, and is confirmed "
                  "when it is committed") {
  const auto id = submit();
  const auto shard = claim(1).value().value();
  pass(20ms);
  restart();
  CHECK(post(1, shard, "not a sum", 1).outcome() == "wrong_receipt");
  std::optional<outside_writer> other(file);
  const auto confirmed = post(1, shard, sum_output(5), 1);
  CHECK(confirmed.outcome() == "waiting");
  other.reset();
  pass(100ms);
  CHECK(confirmed.outcome() == "ok");
  CHECK(post(1, shard, sum_output(6), 1).outcome() == "ok");
  CHECK(status(id)["total_sum"] == 5);
  CHECK(figures().counters.results_unused == 1);
  CHECK(take<ban_peer>().empty());
}

TEST_CASE_FIXTURE(with_polling_workers,
                  "a polling worker whose connection closes is gone after the grace") {
  const auto poll = claim(1);
  request(job_request::disconnect{session(1)});
  CHECK_FALSE(poll.value());
  pass(options.scheduler.reconnect_grace);
  CHECK(figures().scheduler.workers == 0);
}

TEST_CASE_FIXTURE(with_polling_workers,
                  "a banned key cannot poll until the ban is lifted, nor can invalid telemetry") {
  submit();
  request(job_request::set_bans{{{key_of(1)->id(), "by hand"}}});
  CHECK(ask<job_request::report>(session(1), telemetry).outcome() == "banned");
  CHECK(claim(1).outcome() == "banned");
  request(job_request::set_bans{});
  CHECK(claim(1).value());
  telemetry.cpu_percent = 101.0;
  CHECK(ask<job_request::report>(session(2), telemetry).outcome() == "invalid");
}
