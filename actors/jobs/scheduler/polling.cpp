#include "actors/jobs/scheduler/polling.hpp"

#include <algorithm>

#include "actors/jobs/scheduler/pools.hpp"
#include "actors/jobs/scheduler/sessions.hpp"

namespace starling::actors::scheduling {

namespace {

/// Of one file that a command writes and its worker uploads.
constexpr std::uint64_t polled_file_bytes_max = 51 << 20;

constexpr std::uint64_t as_base64(std::uint64_t bytes) {
  return (bytes + 2) / 3 * 4;
}

messages::duration transfer_time(const state& all, std::uint64_t bytes) {
  return std::chrono::milliseconds(bytes * 1000 / all.options.polling_bytes_per_second_min);
}

/// The most that a worker transfers in silence once it has reported a shard as busy.
std::uint64_t later_transfer_bytes(const job_record& job) {
  if (job.output == job_output::files) return std::max(job.content_bytes, polled_file_bytes_max);
  return job.output == job_output::bytes ? as_base64(messages::job_output_bytes_max) : 0;
}

void restart_silence_limit(state& all, session& of) {
  auto limit = std::max(all.now, of.downloading_until) + all.options.silence_max;
  if (!of.held.empty()) {
    limit += transfer_time(all, later_transfer_bytes(all.jobs.at(of.held.front().job).record));
  }
  all.loss_times.set(of.number, limit);
}

session* polling_session(const state& all, const worker_session& name) {
  const auto entry = all.sessions_by_name.find(name);
  return entry == all.sessions_by_name.end() || !entry->second->polls ? nullptr : entry->second;
}

session& apply_poll_report(state& all, const worker_session& name,
                           const messages::worker_telemetry& telemetry, std::size_t credit) {
  auto& from = session_named(all, name);
  if (!from.polls && from.connected) lose_session(all, from);
  from.polls = true;
  from.credit = credit;
  from.downloading_until = {};
  apply_report(all, from, telemetry);
  return from;
}

/// A session that was taken for lost is still running a shard of this job.
void resume_lost_shard(state& all, session& back, open_job& job) {
  for (auto& part : job.shards) {
    const bool was_lost = std::ranges::any_of(part.assignments, [&](const assignment& copy) {
      return copy.record.state == assignment_state::lost &&
             copy.record.worker == back.name.worker && copy.record.instance == back.name.instance;
    });
    if (!was_lost) continue;
    mark_started(all, assign(all, job, part, back));
    all.shards_to_place.insert({job.record.number, part.record.shard});
    return;
  }
}

}  // namespace

event_outcome handle(state& all, const job_event::poll_received& event) {
  const auto outcome = check_report(all, event.session, event.telemetry);
  if (outcome != event_outcome::accepted) return outcome;
  auto& asking = apply_poll_report(all, event.session, event.telemetry, 1);
  restart_silence_limit(all, asking);
  // It has not received its shard. That is repeated even if the session may have no new work.
  if (!asking.held.empty()) answer_poll(all, asking);
  return outcome;
}

event_outcome handle(state& all, const job_event::poll_ended& event) {
  auto* asking = polling_session(all, event.session);
  if (asking == nullptr) return event_outcome::unused;
  asking->credit = 0;
  update_rank(all, *asking);
  return event_outcome::accepted;
}

event_outcome handle(state& all, const job_event::busy_received& event) {
  const auto outcome = check_report(all, event.session, event.telemetry);
  if (outcome != event_outcome::accepted) return outcome;
  auto& busy = apply_poll_report(all, event.session, event.telemetry, 0);
  const auto job = all.jobs_by_id.find(event.job);
  const bool is_open = job != all.jobs_by_id.end();
  if (is_open && busy.held.empty()) resume_lost_shard(all, busy, *job->second);
  restart_silence_limit(all, busy);
  const bool wanted =
      is_open && !busy.held.empty() && busy.held.front().job == job->second->record.number;
  return wanted ? event_outcome::accepted : event_outcome::unused;
}

/// A proxy closes connections of live workers, even while it still passes on a response.
event_outcome handle(state& all, const job_event::poll_connection_closed& event) {
  const auto* closed = polling_session(all, event.session);
  if (closed == nullptr || closed->credit > 0) return event_outcome::unused;
  const auto limit = std::max(all.now, closed->downloading_until) + all.options.reconnect_grace;
  const auto earlier = all.loss_times.find(closed->number).value_or(limit);
  all.loss_times.set(closed->number, std::min(limit, earlier));
  return event_outcome::accepted;
}

void answer_poll(state& all, session& asking) {
  if (asking.credit == 0 || (asking.held.empty() && asking.waiting.empty())) return;
  const auto key = asking.held.empty() ? *asking.waiting.begin() : asking.held.front();
  const auto next = assignment_at(all, key, asking.name.worker);
  asking.credit = 0;
  mark_started(all, next);
  send_assignment(all, next);
  auto& response = all.polled.at(asking.number);
  response.transfer_time =
      transfer_time(all, as_base64(response.order.input_bytes) + next.job.record.content_bytes);
  asking.downloading_until = all.now + response.transfer_time;
  restart_silence_limit(all, asking);
}

}  // namespace starling::actors::scheduling
