// A simulated process as a whole: what `monitor_actor` and `muster_actor` do.

#include "actors/simulator/hosts/simulated_process.hpp"

#include <utility>

#include "actors/privacy/privacy_account_driver.hpp"
#include "actors/privacy/private_training.hpp"
#include "messages/types/timer_table.hpp"

namespace starling::actors {

namespace {

std::shared_ptr<const plan> started_on_host(plan run, messages::time_point now) {
  run.start = now;
  if (run.privacy) {
    run.privacy->follow_swarm();
    run.options.rounds.max = run.privacy->last_round();
  }
  run.presence = std::make_shared<host_presence>(run.home->hosts());
  run.presence->set_protocol(run.home->here(), host_protocol::v2);
  return std::make_shared<const plan>(std::move(run));
}

}  // namespace

simulated_process::simulated_process(plan run, process_environment& environment,
                                     history_recorder& recorder)
    : environment_(&environment),
      recorder_(&recorder),
      plan_(started_on_host(std::move(run), environment.now())),
      host_(plan_->home->here()),
      muster_(muster_of(*plan_, {}), plan_->start),
      others_(attendance_of(muster_of(*plan_, {}), *plan_)),
      progress_(plan_, plan_->start),
      restarts_(plan_->options.supervision),
      round_(plan_->rounds_before()),
      checkpoint_(plan_->resumed) {
  spawn_all(0);
  arm();
}

void simulated_process::connected(std::size_t host) {
  plan_->presence->set_protocol(host, plan_->agreement ? host_protocol::v3 : host_protocol::v2);
  tell_monitor({host, host_event::kind::connected});
  note(others_.connected(host, now()));
  carry_out(muster_.connected(host, now()));
}

void simulated_process::disconnected(std::size_t host) {
  tell_monitor({host, host_event::kind::lost});
  note(others_.lost(host, now()));
  carry_out(muster_.lost(host, now()));
}

void simulated_process::receive(std::size_t host, const messages::dispatch& what) {
  if (const auto* status = std::get_if<messages::host_status>(&what)) {
    note(others_.heard(host, *status, now()));
    return carry_out(muster_.heard(host, *status, now()));
  }
  if (const auto* posted = std::get_if<messages::posting>(&what)) {
    if (posted->hops > 0 && !pass_on(*posted)) return;
    return tell_monitor({posted->host, host_event::kind::message, posted->content});
  }
  const auto& message = std::get<messages::letter>(what);
  const auto round = proposed_round(message.what);
  if (round && others_.gone(host)) note(others_.proposed(host, *round, now()));
  deliver(message);
}

void simulated_process::interrupt() {
  progress_.interrupt();
  publish({});
}

void simulated_process::tell_monitor(host_event event) {
  schedule(now(), [this, event = std::move(event)] {
    progress_.hear(event, now());
    publish({});
  });
}

bool simulated_process::pass_on(const messages::posting& posted) {
  auto& last = last_postings_[posted.host];
  if (posted.number <= last) return false;
  last = posted.number;
  for (std::size_t other = 0; other < plan_->home->hosts(); ++other) {
    if (other != host_ && other != posted.host) environment_->send(host_, other, posted);
  }
  return true;
}

void simulated_process::post(host_message message) {
  messages::posting posted{};
  posted.host = static_cast<std::uint32_t>(host_);
  posted.topic = agreement_topic;
  posted.content = std::move(message.bytes);
  if (message.to) return environment_->send(host_, *message.to, posted);
  posted.hops = 1;
  posted.number = std::max(last_postings_[host_] + 1,
                           static_cast<std::uint64_t>(now().time_since_epoch().count()));
  pass_on(posted);
}

void simulated_process::publish(std::vector<round_report> closed) {
  for (auto& message : progress_.settle(now(), closed)) post(std::move(message));
  for (const auto& report : closed) {
    round_ = report.round;
    recorder_->history().rounds.push_back({host_, report});
    others_.closed({report.round});
    carry_out(muster_.closed({report.round}));
  }
  while (auto due = progress_.take_checkpoint()) checkpoint_ = std::move(due);
  if (progress_.over() && !result_) {
    result_ = progress_.result(now());
    result_->host = plan_->options.hosts.list[host_].name;
    if (plan_->privacy) complete_private_result(*plan_->privacy, *result_);
    others_.finish();
    carry_out(muster_.finish(!result_->succeeded(), now()));
  }
  arm();
}

void simulated_process::carry_out(const muster::effects& todo) {
  for (const auto& [host, status] : todo.tell) environment_->send(host_, host, status);
  if (todo.begin) {
    if (todo.late && !plan_->resumed) {
      spawn_all(1);
      for (const auto& entry : members_) recorder_->record(run_history::restarted{entry.first});
    }
    wake_all();
    note(others_.begin(now()));
  }
  if (muster_.now() == muster::state::failed && !result_) schedule(now(), [this] { interrupt(); });
  exit_if_over();
  arm();
}

void simulated_process::note(const attendance::notices& news) {
  auto& presence = *plan_->presence;
  bool changed = presence.held() != others_.held();
  presence.hold(others_.held(), lookout::connections);
  for (std::size_t host = 0; host < plan_->home->hosts(); ++host) {
    changed = changed || presence.gone(host) != others_.gone(host);
    presence.set_gone(host, others_.gone(host), lookout::connections);
  }
  for (const auto& notice : news) notices_.push_back(notice.hosts + ": " + notice.what);
  if (!others_.given_up().empty()) return schedule(now(), [this] { interrupt(); });
  if (changed) wake_all();
  arm();
}

void simulated_process::arm() {
  auto next = messages::earlier(muster_.next_deadline(), others_.next_deadline());
  if (!progress_.over()) next = messages::earlier(next, progress_.next_deadline());
  if (!next || (armed_ && *armed_ <= *next)) return;
  armed_ = next;
  schedule(*next, [this] {
    if (armed_ && *armed_ <= now()) armed_.reset();
    note(others_.wake(now()));
    carry_out(muster_.wake(now()));
    publish(progress_.wake(now()));
  });
}

void simulated_process::exit_if_over() {
  const auto state = muster_.now();
  const bool may_go = state == muster::state::over || state == muster::state::failed;
  if (!result_ || !may_go || std::exchange(exited_, true)) return;
  if (result_->stopped_by == stop_reason::interrupted) {
    result_->stopped_by = result_->rounds > 0 ? stop_reason::hosts_gone : stop_reason::quorum_lost;
  }
  recorder_->history().results.push_back(*result_);
  environment_->kill(host_);
}

void simulated_process::schedule(messages::time_point when, std::function<void()> action) {
  environment_->schedule(host_, when, std::move(action));
}

}  // namespace starling::actors
