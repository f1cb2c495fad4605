#include "actors/simulator/hosts/simulated_hosts.hpp"

#include <algorithm>
#include <stdexcept>

namespace starling::actors {

simulated_hosts::simulated_hosts(plan_factory plans, network_options network,
                                 history_recorder& recorder)
    : plans_(std::move(plans)),
      network_(network),
      recorder_(&recorder),
      random_(messages::substream(recorder.history().options.seed, "replays")),
      hosts_(recorder.history().options.hosts.list.size()) {
  if (network_.envelopes) envelopes_.emplace(recorder.history().options);
  for (std::size_t host = 0; host < hosts_.size(); ++host) start(host, nullptr);
}

bool simulated_hosts::run_until(const std::function<bool()>& done, messages::duration limit) {
  const auto end = now_ + limit;
  while (!done()) {
    if (events_.empty() || events_.begin()->first > end) {
      now_ = end;
      return false;
    }
    const auto next = events_.extract(events_.begin());
    now_ = next.key();
    next.mapped()();
  }
  return true;
}

void simulated_hosts::run_for(messages::duration time) {
  run_until([] { return false; }, time);
}

void simulated_hosts::start(std::size_t host, std::shared_ptr<const checkpoint> resumed) {
  auto run = plans_(host, std::move(resumed));
  auto& self = hosts_[host];
  ++self.starts;
  self.running = true;
  self.sockets.assign(hosts_.size(), {});
  if (envelopes_) envelopes_->start(host, now_);
  self.process = std::make_unique<simulated_process>(std::move(run), *this, *recorder_);
  schedule(host, now_, [this, host] { tick(host); });
}

void simulated_hosts::wake(std::size_t host) {
  hosts_[host].asleep = false;
  for (auto& what : std::exchange(hosts_[host].deferred, {})) schedule(host, now_, std::move(what));
}

void simulated_hosts::kill(std::size_t host) {
  auto& self = hosts_[host];
  if (!std::exchange(self.running, false)) return;
  self.deferred.clear();
  for (std::size_t other = 0; other < hosts_.size(); ++other) close(host, other);
}

void simulated_hosts::restart(std::size_t host, bool resume) {
  if (hosts_[host].running) return;
  const auto& history = recorder_->history();
  const residence home(history.options.hosts.list, host, history.graph->nodes(),
                       history.graph->aggregators());
  for (std::uint32_t i = 0; i < history.graph->members(); ++i) {
    if (home.lives_here({i})) recorder_->record(run_history::restarted{{i}});
  }
  start(host, resume ? hosts_[host].process->last_checkpoint() : nullptr);
}

void simulated_hosts::heal(std::size_t host) {
  hosts_[host].cut = false;
  for (auto& next : std::exchange(held_back_, {})) forward(std::move(next));
}

bool simulated_hosts::any_running() const {
  return std::ranges::any_of(hosts_, &machine::running);
}

void simulated_hosts::at(messages::time_point when, action what) {
  events_.emplace(std::max(when, now_), std::move(what));
}

void simulated_hosts::schedule(std::size_t host, messages::time_point when, action what) {
  at(when, [this, host, starts = hosts_[host].starts, what = std::move(what)] {
    auto& self = hosts_[host];
    if (!self.running || self.starts != starts) return;
    if (self.asleep) return self.deferred.push_back(what);
    what();
  });
}

void simulated_hosts::tick(std::size_t host) {
  const auto silence_max = recorder_->history().options.hosts.silence_max;
  for (std::size_t other = 0; other < hosts_.size() && running(host); ++other) {
    if (other == host) continue;
    const auto& own = hosts_[host].sockets[other];
    if (own.connection == 0) {
      connect(host, other);
    } else if (now_ - own.heard > silence_max) {
      close(host, other);
    } else {
      transmit(host, other, [] {});
    }
  }
  schedule(host, now_ + tick_interval, [this, host] { tick(host); });
}

/// `b` may not have noticed yet that the last connection has ended.
void simulated_hosts::connect(std::size_t a, std::size_t b) {
  if (hosts_[a].cut || hosts_[b].cut || hosts_[b].asleep) return;
  close(b, a);
  if (!running(b)) return;
  if (envelopes_) envelopes_->connect(a, b, now_);
  hosts_[a].sockets[b] = hosts_[b].sockets[a] = {++connections_, now_};
  process(a).connected(b);
  if (running(b)) process(b).connected(a);
}

void simulated_hosts::close(std::size_t host, std::size_t other) {
  if (hosts_[host].sockets[other].connection == 0) return;
  transmit(host, other, [this, host, other] { close(other, host); });
  hosts_[host].sockets[other].connection = 0;
  recorder_->record(run_history::connection_lost{});
  if (running(host)) process(host).disconnected(other);
}

void simulated_hosts::transmit(std::size_t from, std::size_t to, action on_arrival) {
  forward({from, to, hosts_[from].sockets[to].connection, std::move(on_arrival)});
}

void simulated_hosts::forward(segment next) {
  if (hosts_[next.from].cut || hosts_[next.to].cut) return held_back_.push_back(std::move(next));
  const auto to = next.to;
  schedule(to, now_ + latency, [this, next = std::move(next)] {
    auto& own = hosts_[next.to].sockets[next.from];
    if (own.connection != next.connection) return;
    own.heard = now_;
    next.on_arrival();
  });
}

void simulated_hosts::send(std::size_t from, std::size_t to, const messages::dispatch& what) {
  const auto connection = hosts_[from].sockets[to].connection;
  if (connection == 0) return;
  if (!envelopes_) {
    return transmit(from, to, [this, from, to, what] { process(to).receive(from, what); });
  }
  const frame sealed{from, to, connection, ++frames_, envelopes_->seal(from, to, what, now_)};
  transmit(from, to, [this, sealed] { open(sealed, true); });
}

void simulated_hosts::open(const frame& arrived, bool original) {
  const auto connection = hosts_[arrived.to].sockets[arrived.from].connection;
  if (connection == 0) return;
  const auto what = envelopes_->open(arrived.from, arrived.to, arrived.bytes, now_);
  recorder_->record(
      run_history::envelope{arrived.number, connection == arrived.connection, what.has_value()});
  if (original && !what) throw std::logic_error("a host rejects an intact envelope");
  if (original && random_.uniform() < network_.replay_rate) {
    // From 1 ms to 16 s. The copy outlives the process that it is meant for.
    at(now_ + latency * (1U << random_.below(15)),
       [this, arrived] { schedule(arrived.to, now_, [this, arrived] { open(arrived, false); }); });
  }
  if (what) process(arrived.to).receive(arrived.from, *what);
}

}  // namespace starling::actors
