#include "actors/jobs/dispatcher/polling_workers.hpp"

#include <algorithm>

#include "actors/jobs/dispatcher/receipts.hpp"

namespace starling::actors {

namespace {

job_error key_is_banned() {
  return {job_fault::banned, "this worker's key is banned"};
}

job_error too_many_workers(const scheduler_options& options) {
  return {job_fault::too_many, "there are " + std::to_string(options.sessions_max) + " workers"};
}

/// Returns whether the event was accepted, and throws if it was rejected.
bool step_for_poller(dispatcher_state& state, scheduler_event event) {
  switch (state.step(std::move(event))) {
    case event_outcome::accepted:
      return true;
    case event_outcome::unused:
      break;
    case event_outcome::invalid_result:
      throw job_error(job_fault::wrong_receipt,
                      "the receipt is not of this shard and output, or one of them is too long");
    case event_outcome::invalid_telemetry:
      throw job_error(job_fault::invalid,
                      "telemetry has free_mb up to 1e8, cpu_percent up to 100, and at most 4 KiB");
    case event_outcome::too_many_workers:
      throw too_many_workers(state.options.scheduler);
    case event_outcome::banned:
      throw key_is_banned();
  }
  return false;
}

}  // namespace

const messages::worker_telemetry& polling_workers::telemetry_of(const worker_session& session) {
  if (state_.bans.contains(session.worker)) throw key_is_banned();
  const auto known = sessions_.find(session);
  if (known == sessions_.end())
    throw job_error(job_fault::busy, "the server has no recent telemetry of this worker");
  known->second.heard = state_.now;
  return known->second.telemetry;
}

void polling_workers::handle(job_request::report request) {
  // Sessions that have ended stay here for a while, so there may be more than the scheduler has.
  if (sessions_.size() >= 2 * state_.options.scheduler.sessions_max &&
      !sessions_.contains(request.session))
    throw too_many_workers(state_.options.scheduler);
  step_for_poller(state_, job_event::busy_received{request.session, request.telemetry, {}});
  sessions_[request.session] = {std::move(request.telemetry), state_.now};
  request.reply(std::monostate{});
}

void polling_workers::handle(job_request::claim request) {
  step_for_poller(state_, job_event::poll_received{request.session, telemetry_of(request.session)});
  reply_to_poll(request.session, std::optional<polled_shard>());  // It has given that one up.
  const auto deadline = state_.now + request.wait;
  polls_.emplace(request.session, open_poll{deadline, std::move(request.reply)});
  deadlines_.emplace(deadline, request.session);
}

void polling_workers::handle(const job_request::is_wanted& request) {
  request.reply(step_for_poller(
      state_,
      job_event::busy_received{request.session, telemetry_of(request.session), request.job}));
}

void polling_workers::handle(const job_request::disconnect& request) {
  reply_to_poll(request.session, std::optional<polled_shard>());
  state_.step(job_event::poll_ended{request.session});
  state_.step(job_event::poll_connection_closed{request.session});
}

bool polling_workers::take(job_request::answer& request) {
  if (state_.bans.contains(request.session.worker)) throw key_is_banned();
  const auto id = request.result.id;
  const auto* job = state_.scheduler.find_job(id.job);
  std::vector<std::string> files;
  if (job != nullptr && job->output == job_output::files && request.result.status == "ok" &&
      state_.scheduler.wants_result(request.signer, id)) {
    files = files_in_output(request.result.output);
    for (const auto& hash : files) {
      if (!state_.store.content().contains(hash)) throw nothing_stored_under(hash);
    }
  }
  const bool counts = step_for_poller(
      state_, job_event::result_received{worker_link{}, request.signer, std::move(request.result)});
  ++(counts ? state_.counters.results_accepted : state_.counters.results_unused);
  if (counts) state_.open.set_output_files(id.job, std::move(files));
  return counts;
}

polled_shard polling_workers::shard_for(const polled_order& polled) const {
  const auto& order = polled.order;
  const std::chrono::seconds on_slow_line(order.input_bytes / slow_line_bytes_per_second);
  const auto valid_for =
      shard_valid_for + std::max<messages::duration>(on_slow_line, polled.transfer_time);
  return {{{"job", order.id.job},
           {"shard", order.id.shard},
           {"first", order.id.first},
           {"items", order.id.items},
           {"task", parse_object(state_.store.queries().task(order.job))},
           {"member", messages::to_hex(polled.session.worker.bytes())},
           {"expires", state_.wall_ms() + valid_for / std::chrono::milliseconds(1)}},
          state_.open.input(order)};
}

void polling_workers::deliver(const polled_order& polled) {
  std::optional<polled_shard> shard;
  try {
    if (state_.open.find(polled.order.id.job)) shard = shard_for(polled);
  } catch (const job_error& error) {
    reply_to_poll(polled.session, messages::failure{error});
    return;
  }
  if (shard) state_.counters.input_bytes_sent += shard->input.size();
  reply_to_poll(polled.session, std::move(shard));
}

void polling_workers::reply_to_poll(const worker_session& session,
                                    job_result<std::optional<polled_shard>> result) {
  const auto poll = polls_.extract(session);
  if (!poll) return;
  deadlines_.erase({poll.mapped().deadline, poll.key()});
  poll.mapped().reply(std::move(result));
}

void polling_workers::end_polls_until(messages::time_point time) {
  while (!deadlines_.empty() && deadlines_.begin()->first <= time) {
    const auto session = deadlines_.begin()->second;
    reply_to_poll(session, std::optional<polled_shard>());
    state_.step(job_event::poll_ended{session});
  }
}

std::optional<messages::time_point> polling_workers::next_deadline() const {
  if (deadlines_.empty()) return std::nullopt;
  return deadlines_.begin()->first;
}

void polling_workers::forget_silent() {
  std::erase_if(sessions_,
                [this](const auto& one) { return one.second.heard + telemetry_kept < state_.now; });
}

}  // namespace starling::actors
