#include "actors/jobs/worker/worker.hpp"

#include <algorithm>
#include <utility>

namespace starling::actors {

namespace {

/// The most that a status may report.
constexpr double worker_free_mb_max = 1e8;

messages::worker_telemetry initial_telemetry(const worker_options& options) {
  return {.worker_name = options.name, .capabilities = options.capabilities};
}

std::string other_server_error(const messages::peer_id& pinned) {
  return "this server's work is not signed by the gateway " + messages::to_hex(pinned.bytes());
}

}  // namespace

std::string check_options(const worker_options& options) {
  if (!options.identity) return "a worker needs an identity";
  if (options.instance.empty() || options.instance.size() > messages::job_id_bytes_max)
    return "a worker's instance must have 1 to 64 bytes";
  if (options.credit == 0 || options.credit > messages::job_credit_max)
    return "a worker's credit must be 1 to 16";
  if (!is_valid(initial_telemetry(options)))
    return "the worker's name and capabilities exceed 4096 bytes together";
  return {};
}

worker_core::worker_core(worker_options options, messages::time_point now)
    : options_(std::move(options)),
      telemetry_(initial_telemetry(options_)),
      queue_(std::ranges::count(options_.capabilities, trainings_capability) > 0),
      results_(options_.identity),
      last_work_(now),
      now_(now) {}

worker_effects worker_core::step(worker_event event, messages::time_point now,
                                 messages::wall_time wall) {
  if (ended_) return {};
  now_ = now;
  wall_ = wall;
  if (queue_.size() > 0) last_work_ = now;
  std::visit([this](auto& what) { on(what); }, event);
  if (!ended_) advance();
  return std::exchange(out_, {});
}

std::optional<messages::time_point> worker_core::next_deadline() const {
  if (ended_) return std::nullopt;
  if (!link_) return stop_deadline_;
  if (results_.has_unsent()) return queue_.size() == 0 ? now_ : results_due_;
  const auto never = messages::time_point::max();
  return std::min({status_due(*link_), idle_end().value_or(never), stop_deadline_.value_or(never)});
}

void worker_core::on(peer_event& event) {
  if (const auto* received = std::get_if<message_received>(&event)) {
    on_message(*received);
  } else if (const auto* arrived = std::get_if<content_arrived>(&event)) {
    queue_.on_content(*arrived);
  } else if (const auto* failed = std::get_if<content_failed>(&event)) {
    queue_.on_content(*failed, out_);
  } else if (const auto* joined = std::get_if<peer_joined>(&event)) {
    on_joined(*joined);
  } else if (const auto* left = std::get_if<peer_left>(&event)) {
    on_closed(left->session, left->cause);
  } else if (const auto* rejected = std::get_if<peer_rejected>(&event)) {
    on_closed(rejected->session, rejected->cause);
  } else if (auto* warning = std::get_if<peer_warning>(&event)) {
    out_.emplace_back(worker_warning{std::move(warning->text)});
  }
}

void worker_core::on(const machine_load& load) {
  const auto offered =
      options_.memory_mb > 0 ? static_cast<double>(options_.memory_mb) : worker_free_mb_max;
  telemetry_.cpu_percent = load.cpu_percent;
  telemetry_.free_mb = std::min({load.free_mb, offered, worker_free_mb_max});
  telemetry_.load = load.load;
}

void worker_core::on(run_finished& finished) {
  queue_.on_run_finished(std::move(finished));
}

void worker_core::on(sandbox_restarted /*event*/) {
  queue_.on_sandbox_restarted();
}

void worker_core::on(stop_worker /*event*/) {
  begin_stop(worker_ended::cause::stopped);
}

void worker_core::on(worker_deadline_passed /*event*/) {
  if (!link_) return;
  send_results(*link_);
  if (now_ >= status_due(*link_)) status_wanted_ = true;
  if (const auto due = idle_end(); due && now_ >= *due) begin_stop(worker_ended::cause::idle);
}

void worker_core::on_joined(const peer_joined& joined) {
  const auto pinned = options_.server.value_or(joined.peer);
  if (joined.peer != pinned) {
    out_.emplace_back(disconnect_session{joined.session, "this worker expects another server"});
    return end({worker_ended::cause::other_server,
                other_server_error(pinned) + ", but by " + messages::to_hex(joined.peer.bytes())});
  }
  options_.server = pinned;
  if (link_) out_.emplace_back(disconnect_session{link_->session, "the worker has reconnected"});
  link_ = connection{joined.session, now_, now_};
  status_wanted_ = true;
  queue_.fetch_from(joined.session, out_);
}

void worker_core::on_closed(session_id session, const close_cause& cause) {
  if (link_ && link_->session == session) {
    link_.reset();
    queue_.fetch_from(std::nullopt, out_);
  }
  if (!is_permanent(cause.reason)) return;
  using enum worker_ended::cause;
  const auto why = " (" + std::string(to_string(cause.reason)) + "): " + cause.detail;
  if (cause.by_remote) {
    end({cause.reason == close_reason::not_admitted ? not_admitted : rejected,
         "the server rejects this worker" + why});
  } else if (cause.reason == close_reason::unexpected_peer && options_.server) {
    end({other_server, other_server_error(*options_.server) + ": " + cause.detail});
  } else if (cause.reason == close_reason::not_admitted) {
    // A worker without a ticket trusts the address, so this one has a ticket.
    end({rejected, "this worker's ticket is for another server: " + cause.detail +
                       "\nConnect to the server that issued it, or get a ticket for this one with "
                       "`starling job invite`."});
  } else {
    end({rejected, "this worker rejects the server" + why});
  }
}

void worker_core::on_message(const message_received& received) {
  if (!link_ || link_->session != received.session) return;
  auto message = messages::decode_dispatcher_message(received.payload);
  if (message) return apply(*std::move(message), *link_);
  out_.emplace_back(worker_warning{"a message of the server cannot be read: " +
                                   std::string(to_string(message.error()))});
}

void worker_core::apply(messages::dispatcher_message message, connection& link) {
  if (!std::exchange(link.registered, true)) out_.emplace_back(worker_registered{link.session});
  link.seen = std::max(link.seen, message.sequence);
  for (const auto& id : message.released) {
    queue_.remove(id, out_);
    results_.release(id, out_);
  }
  for (auto& assignment : message.assignments) {
    if (stop_deadline_ || queue_.holds(assignment.id) || results_.holds(assignment.id)) continue;
    if (held() >= messages::job_list_max) break;  // a status could not list more
    last_work_ = now_;
    queue_.add(std::move(assignment));
    collect_results();
  }
  for (const auto& id : message.results_wanted) results_.repeat(id);
  if (message.status_wanted) status_wanted_ = true;
}

void worker_core::collect_results() {
  if (!results_.has_unsent()) results_due_ = now_ + worker_result_delay;
  for (auto& shard : queue_.advance(out_)) results_.add(std::move(shard), wall_, out_);
}

void worker_core::advance() {
  collect_results();
  const auto* first = queue_.first();
  if (first == nullptr) {
    first_.reset();
    start_report_due_.reset();
  } else if (first_ != *first) {
    first_ = *first;
    start_report_due_ = now_ + messages::job_start_report_delay;
  }
  if (held() == 0) holding_since_.reset();
  if (held() > 0 && !holding_since_) holding_since_ = now_;

  const bool done = stop_deadline_ && (!link_ || held() == 0 || now_ >= *stop_deadline_);
  if (link_ && (status_wanted_ || done)) send_status(*link_);
  status_wanted_ = false;
  if (done) end({stop_cause_});
}

void worker_core::begin_stop(worker_ended::cause why) {
  if (stop_deadline_) return;
  stop_deadline_ = now_ + worker_stop_grace;
  stop_cause_ = why;
  queue_.clear(out_);
  status_wanted_ = true;
}

void worker_core::end(worker_ended ending) {
  queue_.clear(out_);
  if (link_) out_.emplace_back(disconnect_session{link_->session, "the worker has stopped"});
  out_.emplace_back(std::move(ending));
  ended_ = true;
}

void worker_core::send(session_id session, messages::worker_message message) {
  for (auto& payload : messages::encode_job_message(std::move(message)))
    out_.emplace_back(send_message{session, std::move(payload)});
}

void worker_core::send_results(const connection& link) {
  if (results_.has_unsent()) send(link.session, results_.take_unsent());
}

/// A status calls a result finished, so the result goes first. On a new connection the server does
/// not know the worker yet, and asks for the results that the first status lists.
void worker_core::send_status(connection& link) {
  auto unsent = results_.take_unsent();
  if (link.registered && !unsent.results.empty()) send(link.session, std::move(unsent));
  messages::worker_status status{.instance = options_.instance,
                                 .seen = link.seen,
                                 .credit = stop_deadline_ ? 0 : options_.credit,
                                 .telemetry = telemetry_};
  queue_.list(status.held);
  results_.list(status.held);
  send(link.session, std::move(status));
  link.status_sent = now_;
  start_report_due_.reset();
}

messages::time_point worker_core::status_due(const connection& link) const {
  auto due = link.status_sent + (link.registered ? messages::job_idle_status_interval
                                                 : messages::job_busy_status_interval);
  if (holding_since_) {
    const auto since = std::max(link.status_sent, *holding_since_);
    due = std::min(due, since + messages::job_busy_status_interval);
  }
  return std::min(due, start_report_due_.value_or(due));
}

/// A worker that waits for its server is not idle.
std::optional<messages::time_point> worker_core::idle_end() const {
  if (options_.idle_max == messages::duration{} || stop_deadline_) return std::nullopt;
  if (!link_ || !link_->registered || held() > 0) return std::nullopt;
  return std::max(last_work_ + options_.idle_max, link_->opened + worker_connect_grace);
}

}  // namespace starling::actors
