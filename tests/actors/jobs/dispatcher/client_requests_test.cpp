#include "actors/jobs/dispatcher/client_requests.hpp"

#include <doctest/doctest.h>

#include "tests/actors/jobs/dispatcher/dispatcher_fixture.hpp"

using namespace starling;
using namespace starling::dispatcher_testing;
using namespace std::chrono_literals;

TEST_CASE_FIXTURE(dispatcher_on_virtual_time,
                  "a job is accepted only once it is committed, and then survives a crash") {
  const reply_slot<std::string> dropped;
  core->handle(job_request::submit{sum_job(), dropped.reply()}, now);
  CHECK(dropped.outcome() == "waiting");
  restart();
  const auto id = submit();
  CHECK(id.size() == 24);
  restart();
  CHECK(figures().jobs["awaiting_telemetry"] == 1);
  report(1);
  CHECK(shard_of(1).id.job == id);
}

TEST_CASE_FIXTURE(dispatcher_on_virtual_time,
                  "a job that cannot be committed is rejected and never runs") {
  report(1);
  std::optional<outside_writer> other(file);
  const auto rejected = ask<job_request::submit, std::string>(sum_job());
  pass(1s);
  CHECK(rejected.outcome() == "busy");
  CHECK(problem->fault == job_fault::busy);
  other.reset();
  pass(1s);
  CHECK_FALSE(problem);
  CHECK(inbox(1).assignments.empty());
  CHECK(figures().jobs["partial"] + figures().jobs["awaiting_telemetry"] == 0);
}

TEST_CASE_FIXTURE(dispatcher_on_virtual_time,
                  "a status waits until the job has finished, or for its time") {
  report(1);
  const auto id = submit();
  const auto brief = ask<job_request::status, job_report>(id, 1s);
  const auto patient = ask<job_request::status, job_report>(id.substr(0, 4), 2s);
  pass(999ms);
  CHECK(brief.outcome() == "waiting");
  pass(1ms);
  CHECK(brief.value().status() == job_phase::partial);
  answer(1, result_for(shard_of(1), sum_output(5), 1));
  CHECK(patient.value().status() == job_phase::completed);
  pass(2s);
  CHECK(ask<job_request::status, job_report>(std::string("nothing"), 2s).outcome() == "not_found");
}

TEST_CASE_FIXTURE(dispatcher_on_virtual_time,
                  "cancelling ends a job and frees its worker, and cancelling again deletes it") {
  report(1);
  const auto id = submit();
  const auto shard = shard_of(1);
  const auto waiting = ask<job_request::status, job_report>(id, 2s);
  CHECK(ask<job_request::cancel, job_report>(std::string()).outcome() == "not_found");
  CHECK(ask<job_request::cancel, job_report>(id).value().status() == job_phase::cancelled);
  CHECK(waiting.value().status() == job_phase::cancelled);
  CHECK(inbox(1).released == std::vector{shard.id});
  answer(1, result_for(shard, sum_output(5), 1));
  CHECK(figures().counters.results_unused == 1);
  CHECK(ask<job_request::cancel, job_report>(id).value().status() == job_phase::cancelled);
  CHECK(ask<job_request::cancel, job_report>(id).outcome() == "not_found");
}

TEST_CASE("a job says why it waits, and expires after waiting under running servers only") {
  dispatcher_on_virtual_time d({.scheduler = {.expire_after = 600s}});
  const auto id = d.submit(sum_job({1}, {.needs = {"gpu"}}));
  const auto listed = [&] {
    return jobs_json(
               d.ask<job_request::list, std::vector<job_summary>>(std::size_t{1}, std::nullopt)
                   .value())
        .at(0);
  };
  CHECK(d.status(id)["reason_code"] == "no_workers");
  d.report(1);
  CHECK(listed()["reason_code"] == "missing_capability");
  CHECK(listed()["reason"].get<std::string>().find("gpu") != std::string::npos);
  d.pass(400s);
  d.now += 100h;
  d.restart();
  d.pass(100s);
  CHECK(d.status(id)["status"] == "awaiting_telemetry");
  d.pass(250s);
  CHECK(d.status(id)["status"] == "failed");
  CHECK(listed()["reason_code"] == "expired");
  CHECK(d.figures().counters.jobs_expired == 1);
}

TEST_CASE_FIXTURE(dispatcher_on_virtual_time,
                  "jobs in quick succession are scheduled together, or when one is asked about") {
  options.batch_interval = 10ms;
  restart();
  report(1);
  submit();
  CHECK(inbox(1).assignments.size() == 1);
  submit();
  submit();
  pass(9ms);
  CHECK(inbox(1).assignments.empty());
  pass(1ms);
  CHECK(take<send_message>().size() == 1);
  const auto last = submit();
  CHECK(inbox(1).assignments.empty());
  CHECK(status(last)["status"] == "partial");
  CHECK(shard_of(1).id.job == last);
}

TEST_CASE("the cache has the report of a finished job only while the store has the job") {
  const auto cache = std::make_shared<report_cache>();
  dispatcher_on_virtual_time server({.store = {.keep = 5s}, .reports = cache});
  server.report(1);
  const auto id = server.submit();
  server.answer(1, result_for(server.shard_of(1), sum_output(5), 1));
  CHECK_FALSE(cache->take(id));  // The result is not committed yet.
  server.pass(commit_queue::delay_max);

  SUBCASE("it equals the stored one") {
    const auto cached = cache->take(id).value_or(job_report{});
    CHECK(cached.status() == job_phase::completed);
    CHECK(job_status_text(cached) == as_text(server.status(id)));
  }
  SUBCASE("it is deleted by a prefix of its id") {
    CHECK(server.ask<job_request::cancel, job_report>(id.substr(0, 4)).outcome() == "ok");
    CHECK_FALSE(cache->take(id));
  }
  SUBCASE("it is swept") {
    server.pass(7s);
    const auto report = server.ask<job_request::status, job_report>(id, 0s);
    REQUIRE(report.outcome() == "ok");
    server.request(job_request::note_fetched{{report.value().job.number}});
    server.pass(7s);
    CHECK_FALSE(cache->take(id));
    CHECK(server.ask<job_request::status, job_report>(id, 0s).outcome() == "not_found");
  }
}
