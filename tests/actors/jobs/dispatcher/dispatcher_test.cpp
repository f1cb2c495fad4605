#include "actors/jobs/dispatcher/dispatcher.hpp"

#include <doctest/doctest.h>

#include "tests/actors/jobs/dispatcher/dispatcher_fixture.hpp"

using namespace starling;
using namespace starling::dispatcher_testing;
using namespace std::chrono_literals;

TEST_CASE_FIXTURE(dispatcher_on_virtual_time,
                  "jobs that are submitted together share one message to their worker") {
  report(1);
  commands.clear();
  for (int i = 0; i < 3; ++i)
    core->handle(job_request::submit{sum_job(), reply_slot<std::string>().reply()}, now);
  flush();
  CHECK(commands.size() == 1);
  CHECK(inbox(1).assignments.size() == 3);
}

TEST_CASE_FIXTURE(dispatcher_on_virtual_time,
                  "the dispatcher supplies a job's module, and declines what it does not have") {
  submit();
  event(content_wanted{id_of("module"), {1}});
  event(content_wanted{id_of("other"), {1}});
  CHECK(take<put_content>().at(0).bytes == shared("module"));
  CHECK(take<decline_content>().at(0).id == id_of("other"));
}

TEST_CASE_FIXTURE(
    dispatcher_on_virtual_time,
    "a peer with another role or an unreadable message is told and disconnected, not banned") {
  event(peer_joined{{1}, key_of(1)->id(), {}, job_worker_role});
  CHECK(commands.empty());
  event(peer_joined{{2}, key_of(2)->id(), {}, "agent"});
  CHECK(take<disconnect_session>().at(0).reason == close_reason::ticket_foreign);
  event(message_received{{1}, key_of(1)->id(), {std::byte{0xc1}}});
  CHECK(take<disconnect_session>().at(0).reason == close_reason::protocol_error);
  CHECK(commands.empty());
  CHECK(figures().counters.frames_rejected["malformed"] == 1);
}

TEST_CASE_FIXTURE(dispatcher_on_virtual_time,
                  "the shard of a worker that has left or is banned goes to another") {
  report(1);
  submit();
  const auto shard = shard_of(1);
  report(1, {{shard.id, messages::shard_progress::started}});
  report(2);
  SUBCASE("left") {
    event(peer_left{{1}, key_of(1)->id(), {}});
    pass(options.scheduler.reconnect_grace);
  }
  SUBCASE("banned") {
    event(peer_banned{key_of(1)->id(), "why"});
    CHECK(figures().banned == 1);
  }
  CHECK(shard_of(2).id == shard.id);
}

TEST_CASE_FIXTURE(dispatcher_on_virtual_time,
                  "closing commits what is pending and answers all who wait") {
  report(1);
  report(2);
  const auto id = submit(sum_job({1, 2}));
  answer(1, result_for(shard_of(1), sum_output(5), 1));
  const auto waiting = ask<job_request::status, job_report>(id, 2s);
  core->close(now);
  CHECK(waiting.value().results.size() == 1);
}
