#include "actors/jobs/dispatcher/dispatcher.hpp"

#include <algorithm>
#include <span>

namespace starling::actors {

namespace {

bool is_due_at(std::optional<messages::time_point> deadline, messages::time_point now) {
  return deadline && *deadline <= now;
}

}  // namespace

dispatcher::dispatcher(dispatcher_options options, messages::time_point now)
    : state_(std::move(options), now), maintenance_due_(now) {
  // So that these series exist before the first rejection.
  for (const char* reason : {"bad_signature", "malformed", "wrong_receipt"})
    state_.counters.frames_rejected[reason] = 0;
  announce_problem();
}

// Requests from inside the process.

template <class Request>
void dispatcher::route(Request request) {
  if constexpr (requires { clients_.handle(std::move(request)); }) {
    clients_.handle(std::move(request));
  } else {
    serve(std::move(request));
  }
}

void dispatcher::handle(dispatcher_request request, messages::time_point now) {
  state_.now = now;
  if (std::holds_alternative<job_request::list>(request) ||
      std::holds_alternative<job_request::figures>(request)) {
    clients_.schedule_accepted();
    commit_before_reading();
  }
  const auto route_and_report_errors = [this]<class Request>(Request& one) {
    if constexpr (requires { one.reply; }) {
      const auto reply = one.reply;
      try {
        route(std::move(one));
      } catch (const job_error& error) {
        reply(messages::failure{error});
      }
    } else {
      route(std::move(one));
    }
  };
  std::visit(route_and_report_errors, request);
}

void dispatcher::serve(const job_request::workers& request) {
  request.reply(state_.scheduler.workers());
}

void dispatcher::serve(const job_request::figures& request) {
  request.reply(dispatcher_figures{state_.store.queries().counts(), state_.scheduler.counts(),
                                   state_.counters, state_.bans.size()});
}

void dispatcher::serve(job_request::set_bans request) {
  for (const auto& ban : state_.bans) {
    if (!request.bans.contains(ban.first)) state_.step(job_event::ban_changed{ban.first, false});
  }
  for (const auto& ban : request.bans) {
    if (!state_.bans.contains(ban.first)) state_.step(job_event::ban_changed{ban.first, true});
  }
  state_.bans = std::move(request.bans);
}

// Events of the peer.

void dispatcher::handle(const peer_event& event, messages::time_point now) {
  state_.now = now;
  std::visit([this](const auto& one) { this->on(one); }, event);
}

void dispatcher::on(const peer_joined& joined) {
  if (joined.role == "specialist") specialists_.insert(joined.session);
  if (joined.role == job_worker_role || joined.role == "specialist") return;
  state_.commands.emplace_back(disconnect_session{joined.session, "the ticket is not a worker's",
                                                  close_reason::ticket_foreign});
}

void dispatcher::on(const peer_left& left) {
  specialists_.erase(left.session);
  state_.step(job_event::link_closed{worker_link{left.session.value}});
}

void dispatcher::on(const peer_rejected& rejected) {
  if (!rejected.cause.by_remote && rejected.cause.reason != close_reason::link_closed)
    ++state_.counters.frames_rejected[std::string(to_string(rejected.cause.reason))];
}

void dispatcher::on(const peer_banned& banned) {
  state_.log("warning: banned worker " + messages::to_hex(banned.peer.bytes()) + ": " +
             banned.reason);
  if (state_.bans.emplace(banned.peer, banned.reason).second)
    state_.step(job_event::ban_changed{banned.peer, true});
}

void dispatcher::handle(checked_message message, messages::time_point now) {
  state_.now = now;
  if (auto* status = std::get_if<messages::worker_status>(&message.content)) {
    on_status(message, std::move(*status));
  } else if (auto* results = std::get_if<std::vector<checked_result>>(&message.content)) {
    for (auto& result : *results)
      results_.receive(message.session, message.peer, std::move(result));
  } else {
    ++state_.counters.frames_rejected["malformed"];
    state_.commands.emplace_back(disconnect_session{
        message.session, "the job server cannot read a message", close_reason::protocol_error});
  }
}

void dispatcher::on_status(const checked_message& message, messages::worker_status status) {
  const auto disconnect = [&](const char* detail, close_reason reason) {
    ++state_.counters.frames_rejected[std::string(to_string(reason))];
    state_.commands.emplace_back(disconnect_session{message.session, detail, reason});
  };
  if (specialists_.contains(message.session))
    status.telemetry.capabilities.emplace_back(specialist_capability);
  const auto outcome = state_.step(job_event::status_received{worker_link{message.session.value},
                                                              message.peer, std::move(status)});
  if (outcome == event_outcome::too_many_workers)
    disconnect("the job server has its maximum of workers", close_reason::too_many_sessions);
  if (outcome == event_outcome::invalid_telemetry)
    disconnect("the worker's telemetry is out of range", close_reason::protocol_error);
  if (outcome == event_outcome::banned) disconnect("this key is banned", close_reason::banned);
}

void dispatcher::on(const content_wanted& wanted) {
  std::optional<std::string> bytes;
  try {
    bytes = state_.open.content(messages::to_hex(wanted.id.bytes()));
  } catch (const job_error& error) {
    state_.log(std::string("warning: cannot read content for a worker: ") + error.what());
  }
  if (!bytes) {
    state_.commands.emplace_back(decline_content{wanted.id});
    return;
  }
  state_.commands.emplace_back(
      put_content{wanted.id, messages::shared_bytes(std::as_bytes(std::span(*bytes)))});
}

// What follows from them.

std::vector<peer_command> dispatcher::flush(messages::time_point now) {
  state_.now = now;
  clients_.schedule_due();
  if (is_due_at(state_.scheduler.next_deadline(), now)) state_.step(job_event::deadline_passed{});
  carry_out_effects();
  while (is_due_at(state_.commits.next_deadline(), now)) {
    state_.commits.commit_due(now);
    after_commit();
  }
  if (is_due_at(clients_.next_deadline(), now)) {
    commit_before_reading();
    clients_.answer_until(now);
  }
  if (maintenance_due_ <= now) maintain();
  carry_out_effects();
  announce_problem();
  return std::exchange(state_.commands, {});
}

void dispatcher::after_commit() {
  for (const auto& id : std::exchange(state_.closed_jobs, {})) {
    clients_.job_closed(id);
    results_.job_closed(id);
  }
  carry_out_effects();
}

void dispatcher::commit_before_reading() {
  carry_out_effects();
  if (state_.commits.problem()) return;
  state_.commits.commit(state_.now);
  after_commit();
}

void dispatcher::carry_out_effects() {
  auto effects = state_.scheduler.take_effects();
  const bool is_awaited = std::ranges::any_of(effects.changes, [this](const auto& change) {
    const auto* end = std::get_if<job_change::finished>(&change);
    return end != nullptr && clients_.is_awaited(end->id);
  });
  changes_.append(std::move(effects.changes));
  if (is_awaited) state_.commits.hurry(state_.now);
  for (auto& orders : effects.orders) send(std::move(orders));
}

void dispatcher::send(worker_orders orders) {
  messages::dispatcher_message message{.sequence = orders.sequence,
                                       .released = std::move(orders.released),
                                       .results_wanted = std::move(orders.results_wanted),
                                       .status_wanted = orders.status_wanted};
  for (const auto& order : orders.assignments) {
    if (!state_.open.find(order.id.job)) continue;
    try {
      message.assignments.push_back(state_.open.assignment(order));
      state_.counters.input_bytes_sent += order.input_bytes;
    } catch (const job_error& error) {
      // The worker's next status shows that it lacks the shard, and it is sent again.
      state_.log("warning: cannot read the input of job " + order.id.job + ": " + error.what());
    }
  }
  for (auto& payload : messages::encode_job_message(std::move(message)))
    state_.commands.emplace_back(send_message{session_id{orders.link.value}, std::move(payload)});
}

void dispatcher::maintain() {
  constexpr std::chrono::milliseconds pause_between_sweeps{20};
  const auto now = state_.wall_ms();
  // This covers every job that the store is about to delete.
  if (const auto& reports = state_.options.reports)
    reports->remove_created_by(now - state_.options.store.keep.count());
  const bool has_more = state_.store.maintain(now);
  maintenance_due_ = state_.now + (has_more ? pause_between_sweeps : maintenance_interval);
}

void dispatcher::announce_problem() {
  const auto& problem =
      state_.commits.problem() ? state_.commits.problem() : state_.store.problem();
  const auto fault = problem ? std::optional(problem->fault) : std::nullopt;
  if (std::exchange(announced_fault_, fault) == fault) return;
  state_.log(problem ? std::string("warning: ") + problem->what()
                     : "the job store can be written again");
  if (state_.options.on_problem) state_.options.on_problem(problem);
}

messages::time_point dispatcher::next_deadline() const {
  auto earliest = maintenance_due_;
  for (const auto deadline :
       {state_.scheduler.next_deadline(), state_.commits.next_deadline(), clients_.next_deadline()})
    earliest = std::min(earliest, deadline.value_or(earliest));
  return earliest;
}

void dispatcher::close(messages::time_point now) {
  state_.now = now;
  carry_out_effects();
  state_.commits.commit(state_.now);
  after_commit();
  state_.commits.close(now);
  state_.store.maintain(state_.wall_ms());  // writes which jobs have been fetched
  clients_.answer_until(messages::time_point::max());
}

}  // namespace starling::actors
