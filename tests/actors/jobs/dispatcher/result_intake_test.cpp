#include "actors/jobs/dispatcher/result_intake.hpp"

#include <doctest/doctest.h>

#include "tests/actors/jobs/dispatcher/dispatcher_fixture.hpp"

using namespace starling;
using namespace starling::dispatcher_testing;
using namespace std::chrono_literals;

namespace {

job command_job() {
  job what{.command = {"run", "swarm.yaml"}};
  complete(what);
  return what;
}

}  // namespace

TEST_CASE_FIXTURE(dispatcher_on_virtual_time,
                  "a bad signature bans the sender, and never the key that it names") {
  report(1);
  const auto id = submit();
  const auto shard = shard_of(1);
  for (const std::uint64_t named : {1, 2}) {
    auto forged = result_for(shard, sum_output(5), named);
    forged.statement += ' ';
    answer(1, forged);
    const auto bans = take<ban_peer>();
    REQUIRE(bans.size() == 1);
    CHECK(bans[0].peer == key_of(1)->id());
  }
  CHECK(figures().counters.frames_rejected["bad_signature"] == 2);
  CHECK(status(id)["breakdown"].empty());
}

TEST_CASE_FIXTURE(dispatcher_on_virtual_time,
                  "a valid receipt of another signer counts for nobody and bans nobody") {
  report(1);
  const auto id = submit();
  const auto shard = shard_of(1);
  report(2);
  answer(2, result_for(shard, sum_output(9), 1));
  CHECK(take<ban_peer>().empty());
  CHECK(status(id)["breakdown"].empty());
  answer(1, result_for(shard, sum_output(5), 1));
  CHECK(status(id)["total_sum"] == 5);
}

TEST_CASE_FIXTURE(dispatcher_on_virtual_time,
                  "a large output is fetched once, within its stated size, before it counts") {
  report(1);
  const auto id = submit(bytes_job());
  const std::string output(100'000, 'x');
  const auto result = result_for(shard_of(1), output, 1);
  answer(1, result);
  answer(1, result);
  const auto fetches = take<fetch_content>();
  REQUIRE(fetches.size() == 1);
  CHECK(fetches[0].id == id_of(output));
  CHECK(fetches[0].from == session_id{1});
  CHECK(fetches[0].size_max == messages::byte_count{100'000});
  CHECK(status(id)["status"] == "partial");

  SUBCASE("it arrives") {
    event(content_arrived{id_of(output), shared(output)});
    CHECK(status(id)["breakdown"][0]["output_base64"] == to_base64(output));
  }
  SUBCASE("the job is cancelled") {
    ask<job_request::cancel, job_report>(id);
    CHECK(take<cancel_fetch>().size() == 1);
    event(content_arrived{id_of(output), shared(output)});
    CHECK(status(id)["breakdown"].empty());
  }
  SUBCASE("the line stalls") {
    event(content_failed{id_of(output), content_error::stalled, ""});
    answer(1, result);
    CHECK(take<fetch_content>().size() == 1);
  }
  SUBCASE("the worker does not have it") {
    event(content_failed{id_of(output), content_error::not_found, ""});
    report(2);
    CHECK(shard_of(2).id == result.id);
  }
}

TEST_CASE_FIXTURE(dispatcher_on_virtual_time,
                  "a worker that does not deliver an output spoils no other's equal output") {
  report(1);
  report(2);
  submit(bytes_job({.redundancy = 2}));
  const std::string output(100'000, 'x');
  for (const std::uint64_t worker : {1, 2})
    answer(worker, result_for(shard_of(worker), output, worker));
  CHECK(take<fetch_content>().size() == 1);
  event(content_failed{id_of(output), content_error::corrupt, ""});
  CHECK(take<fetch_content>().at(0).from == session_id{2});
  event(content_arrived{id_of(output), shared(output)});
  CHECK(figures().counters.results_accepted == 1);
}

TEST_CASE(
    "a command completes once its files are stored, and keeps them; or fails with the reason") {
  dispatcher_on_virtual_time d({.store = {.content_bytes_max = 10}});
  d.report(1);
  const auto id = d.submit(command_job());
  const auto return_file = [&](const std::string& file) {
    d.answer(1, result_for(d.shard_of(1), as_text({{"model", sha256(file)}}), 1));
    CHECK(d.take<fetch_content>().at(0).size_max == messages::byte_count{job_file_bytes_max});
    CHECK(d.status(id)["status"] == "partial");
  };
  SUBCASE("they fit") {
    return_file("weights");
    d.event(content_arrived{id_of("weights"), shared("weights")});
    CHECK(d.status(id)["status"] == "completed");
    CHECK(d.ask<job_request::put_content, std::string>(sha256("other"), std::string("other"))
              .outcome() == "store_full");
    CHECK(d.ask<job_request::read_content, std::string>(sha256("weights")).value() == "weights");
  }
  SUBCASE("the store's limit is too low") {
    return_file("many weights");
    d.event(content_arrived{id_of("many weights"), shared("many weights")});
    CHECK(d.status(id)["reason"] == "the command's files do not fit into --store-mb");
    CHECK(d.figures().scheduler.shards_open == 0);
  }
  SUBCASE("one is too large") {
    return_file("weights");
    d.event(content_failed{id_of("weights"), content_error::too_large, ""});
    CHECK(d.status(id)["reason_code"] == "outputs_too_large");
  }
}
