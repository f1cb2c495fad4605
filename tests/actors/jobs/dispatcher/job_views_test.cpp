#include "actors/jobs/dispatcher/job_views.hpp"

#include <doctest/doctest.h>

#include "actors/jobs/format/result_check.hpp"
#include "tests/actors/jobs/dispatcher/dispatcher_fixture.hpp"

using namespace starling;
using namespace starling::dispatcher_testing;
using namespace std::chrono_literals;

TEST_CASE_FIXTURE(dispatcher_on_virtual_time,
                  "a status has its released fields, and a seal once the job has finished") {
  report(1);
  report(2);
  const auto id = submit(sum_job({1, 2}));
  const auto text = [&] {
    return sealed_status_text(ask<job_request::status, job_report>(id, 0s).value(), *key_of(0));
  };
  auto first = shard_of(1), second = shard_of(2);
  answer(1, result_for(first, sum_output(5), 1));
  const json_value shard{{"shard", first.id.shard},
                         {"first", first.id.first},
                         {"items", 1},
                         {"status", "ok"},
                         {"sum", 5},
                         {"output_base64", "BQAAAA=="},
                         {"members", {messages::to_hex(key_of(1)->id().bytes())}},
                         {"receipts", {receipt_for(first, sum_output(5), 1)}}};
  CHECK(parse_object(text()) == json_value{{"id", id},
                                           {"status", "partial"},
                                           {"task", described(sum_job({1, 2}))},
                                           {"items", 2},
                                           {"created", 3'600'000},
                                           {"breakdown", json_value::array({shard})},
                                           {"missing_shards", {second.id.shard}},
                                           {"total_sum", 5}});
  answer(2, result_for(second, sum_output(7), 2));
  const auto sealed = parse_object(text());
  CHECK(sealed["total_sum"] == 12);
  CHECK(check_result(sealed) == messages::to_hex(key_of(0)->id().bytes()));
}

TEST_CASE_FIXTURE(dispatcher_on_virtual_time,
                  "a failure is sealed with its reason, even if its text is not UTF-8") {
  report(1);
  const auto id = submit();
  answer(1, result_for(shard_of(1), "\xff" + std::string(3000, 'x'), 1, {{"status", "trapped"}}));
  const auto sealed = parse_object(
      sealed_status_text(ask<job_request::status, job_report>(id, 0s).value(), *key_of(0)));
  CHECK(sealed["status"] == "failed");
  CHECK(sealed["reason_code"] == "trapped");
  CHECK(sealed["breakdown"][0]["error"] == "\uFFFD" + std::string(1999, 'x'));
  CHECK_NOTHROW(check_result(sealed));
}

TEST_CASE_FIXTURE(dispatcher_on_virtual_time,
                  "workers and metrics show what the dispatcher counts") {
  report(1);
  submit(sum_job({1, 2}));
  CHECK(workers_json(ask<job_request::workers, std::vector<worker_view>>().value()).at(0) ==
        json_value{{"id", messages::to_hex(key_of(1)->id().bytes())},
                   {"name", "worker"},
                   {"free_mb", 100},
                   {"cpu_percent", 0},
                   {"load", 0},
                   {"capabilities", {"trainings"}},
                   {"state", "there"},
                   {"reputation", 1},
                   {"weight", 100}});
  const auto text = metrics_text(figures());
  for (const char* line :
       {"\nstarling_workers 1\n", "\nstarling_shards_open 1\n",
        "\nstarling_shard_input_bytes_total 8\n", "\n# TYPE starling_shard_answers_total counter\n",
        "\nstarling_jobs{status=\"partial\"} 1\n",
        "\nstarling_worker_frames_rejected_total{reason=\"malformed\"} 0\n"})
    CHECK_MESSAGE(text.find(line) != std::string::npos, std::string(line));
}
