#include "actors/network/host/notice_actor.hpp"

#include <utility>

#include <caf/send.hpp>

#include "actors/core/identity/host_defaults.hpp"
#include "actors/network/host/settings/host_counters.hpp"

namespace starling::actors {

notice_actor::notice_actor(caf::actor_config& config, notice_exchange what,
                           std::shared_ptr<const wiring> wires,
                           std::shared_ptr<std::promise<farewell>> over)
    : muster_handle::base(config),
      what_(std::move(what)),
      wires_(std::move(wires)),
      over_(std::move(over)) {}

notice_actor::behavior_type notice_actor::make_behavior() {
  const auto patience = wires_->shared->options.hosts.start_within;
  const auto deadline = clock().now() + patience;
  delayed_send(muster_handle(this), patience, wake_up{});
  end_if_whole();
  return {
      [this](const host_line& line) {
        if (line.other_settings) what_.board.reject(line.host);
        if (!line.connected) {
          connected_.erase(line.host);
          told_.erase(line.host);
        } else if (connected_.insert(line.host).second) {
          tell(line.host);
        }
      },
      [](const host_said&) {},
      [](host_proposed) {},
      [](round_passed) {},
      [this](const swarm_done&) {
        if (const auto over = std::exchange(over_, nullptr)) over->set_value({});
      },
      [this](host_told_notices& said) { hear(std::move(said)); },
      [](const host_posted&) {},  // there is no run yet
      [](const posting_wanted&) {},
      [](const host_called&) {},
      [this, deadline](wake_up) {  // one comes as soon as this host listens, too
        if (clock().now() >= deadline) end_if_overdue(deadline);
      },
  };
}

/// Where a majority is needed, it waits for that as it would during the run.
void notice_actor::end_if_overdue(messages::time_point deadline) {
  const auto& run = *wires_->shared;
  const auto& hosts = run.options.hosts;
  auto there = connected_;
  there.insert(run.home->here());
  if (!what_.done) return;
  if (!needs_majority(run)) what_.board.drop_majority();
  if (what_.board.has_quorum_with(there))
    return std::exchange(what_.done, nullptr)(what_.board.all());
  if (needs_majority(run) && clock().now() < deadline + hosts.return_within) {
    if (!std::exchange(is_overdue_, true) && what_.on_news)
      what_.on_news(missing(), "needed to start; waiting for up to hosts.return_within",
                    run_cause::hosts_missing);
    return delayed_send(muster_handle(this), hosts.silence_max, wake_up{});
  }
  std::exchange(what_.done, nullptr)(messages::failure{
      "no description has arrived of the data of " + missing() +
      " (not reached within hosts.start_within, or rejected as reported above); the others are too "
      "few for " +
      (needs_majority(run) ? "a majority" : "rounds.quorum") + " or hosts.minimum"});
}

std::string notice_actor::missing() const {
  std::string names;
  for (const std::size_t i : what_.board.missing())
    names += (names.empty() ? "" : ", ") + wires_->shared->options.hosts.list[i].name;
  return names;
}

void notice_actor::hear(host_told_notices said) {
  for (const auto& one : said.what.all) {
    if (one.host < wires_->hosts.size()) told_[said.host][one.host] = one.time;
  }
  if (!needs_majority(*wires_->shared)) what_.board.drop_majority();
  const auto heard = what_.board.hear(std::move(said.what));
  for (const auto why : heard.refused) {
    count(wires_->shared->between_hosts->notices_refused[static_cast<std::size_t>(why)]);
  }
  if (!heard.changed) return;
  for (const std::size_t host : connected_) {
    if (host != said.host) tell(host);
  }
  end_if_whole();
}

void notice_actor::tell(std::size_t host) {
  const auto& known = what_.board.all();
  messages::notices news{known.settled, {}};
  for (const auto& one : known.all) {
    const bool is_new = std::exchange(told_[host][one.host], one.time) != one.time;
    if (is_new || known.settled || !wires_->shared->home->is_sparse()) news.all.push_back(one);
  }
  if (!news.all.empty() || known.all.empty())
    send(caf::actor_cast<courier_handle>(wires_->hosts[host]), std::move(news));
}

void notice_actor::end_if_whole() {
  if (!what_.board.all().settled && !what_.board.missing().empty()) return;
  if (const auto tell_it = std::exchange(what_.done, nullptr)) tell_it(what_.board.all());
}

}  // namespace starling::actors
