#include <cstdint>
#include <span>
#include <variant>

#include "actors/jobs/scheduler/scheduler.hpp"
#include "messages/protocols/job_messages.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling;
using namespace starling::actors;

namespace {

void deliver(job_scheduler& scheduler, const messages::worker_status& status) {
  scheduler.step(job_event::status_received{{2}, {}, status}, {});
}

void deliver(job_scheduler& scheduler, const messages::shard_results& batch) {
  for (const auto& one : batch.results) {
    scheduler.step(job_event::result_received{{1}, {}, {one.id, "ok", "task", one.output.hash}},
                   {});
  }
}

/// Whatever one worker sends, it cannot end a job of redundancy 2.
void to_scheduler(const messages::worker_message& message) {
  job_scheduler scheduler({}, {}, {});
  messages::peer_id other;
  other.value[0] = std::byte{1};
  scheduler.step(job_event::status_received{{1}, {}, {"i", 0, 4}}, {});
  scheduler.step(job_event::status_received{{3}, other, {"i", 0, 4}}, {});
  scheduler.step(
      job_event::submitted{{.id = "j", .task_hash = "task", .items = 2, .redundancy = 2}}, {});
  for (int turn = 0; turn < 2; ++turn) {
    std::visit([&](const auto& one) { deliver(scheduler, one); }, message);
  }
  scheduler.step(job_event::deadline_passed{}, messages::time_point(std::chrono::minutes(1)));
  require(scheduler.find_job("j") != nullptr);
}

}  // namespace

/// Any bytes give a message or a refusal, and a message is accepted again when it is passed on.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto bytes = std::as_bytes(std::span(data, size));
  if (const auto message = messages::decode_dispatcher_message(bytes)) {
    for (const auto& payload : messages::encode_job_message(*message)) {
      require(static_cast<bool>(messages::decode_dispatcher_message(payload)));
    }
  }
  if (const auto message = messages::decode_worker_message(bytes)) {
    for (const auto& payload : messages::encode_job_message(*message)) {
      require(static_cast<bool>(messages::decode_worker_message(payload)));
    }
    to_scheduler(*message);
  }
  return 0;
}
