#include "actors/simulator/hosts/simulated_hosts.hpp"
#include "actors/core/plan/plug_ins.hpp"
#include "messages/codec/encode.hpp"

#include <algorithm>
#include <numeric>
#include <stdexcept>

namespace starling::actors {

simulated_hosts::simulated_hosts(plan_factory plans, network_options network,
                                 history_recorder& recorder)
    : plans_(std::move(plans)),
      network_(std::move(network)),
      recorder_(&recorder),
      random_(messages::substream(recorder.history().options.seed, "replays")),
      hosts_(recorder.history().options.hosts.list.size() + network_.spare_machines) {
  network_.sites.resize(hosts_.size());
  for (std::size_t host = 0; host < hosts_.size(); ++host) {
    machine(host) = {
        .site = network_.sites[host], .keeps_log = network_.audit_logs, .lists = network_.lists};
    if (host + network_.spare_machines < hosts_.size()) start(host, nullptr);
  }
  // A run begins without its guests.
  if (recorder.history().options.hosts.list.back().is_seat())
    recorder.record(run_history::connection_lost{});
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
  auto& self = hosts_[host];
  plan run;
  try {
    run = plans_(host, std::move(resumed));
  } catch (const invalid_swarm& e) {
    // As a real one, a process does not start again where its ledger has no room for a round.
    if (self.starts == 0 || e.key() != "privacy.epsilon") throw;
    return;
  }
  ++self.starts;
  recorder_->at_host(host);
  recorder_->record(run_history::started{run.graph, {run.rounds_before()}});
  for (std::uint32_t i = 0; self.starts > 1 && i < run.graph->members(); ++i) {
    const bool may_have_moved =
        !run.options.hosts.backup_roots.empty() && run.home->moves_with_root({i});
    if (run.lives_here({i}) || may_have_moved) recorder_->record(run_history::restarted{{i}});
  }
  self.running = true;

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
  for (auto next = sockets_.begin(); next != sockets_.end();) {
    const auto& [id, end] = *next++;
    if (end.host == host) close(id);
  }
}

void simulated_hosts::restart(std::size_t host, bool resume) {
  if (hosts_[host].running) return;
  start(host, resume && hosts_[host].process ? hosts_[host].process->last_checkpoint() : nullptr);
}

void simulated_hosts::start_new_machine(std::size_t host) {
  kill(host);
  auto& own = machine(host);
  own = {.site = own.site, .keeps_log = own.keeps_log, .lists = own.lists};
  start(host, nullptr);
}

void simulated_hosts::change_list(std::size_t host) {
  hosts_[host].restarts = true;
  at(now_ + std::chrono::milliseconds(50), [this, host, starts = hosts_[host].starts] {
    hosts_[host].restarts = false;
    const auto& listed = machine(host).lists->latest().hosts;
    if (hosts_[host].starts == starts && host < listed.size() &&
        listed[host].peer == process(host).peer())
      restart(host, true);
  });
}

void simulated_hosts::heal(std::size_t host) {
  hosts_[host].cut = false;
  for (const auto& one : sockets_)
    schedule(one.second.host, now_, [this, id = one.first] { drain(id); });
}

bool simulated_hosts::any_running() const {
  return std::ranges::any_of(hosts_,
                             [](const host_state& one) { return one.running || one.restarts; });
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

bool simulated_hosts::reaches(std::size_t from, std::size_t to) const {
  return !hosts_[from].cut && !hosts_[to].cut && !hosts_[to].asleep && running(to);
}

/// Stands for the heartbeats of the transport.
void simulated_hosts::tick(std::size_t host) {
  for (auto next = sockets_.begin(); next != sockets_.end();) {
    auto& [id, end] = *next++;
    if (end.host != host) continue;
    if (reaches(host, end.other)) end.heard = now_;
    if (now_ - end.heard > recorder_->history().options.hosts.silence_max) close(id);
  }
  schedule(host, now_ + std::chrono::milliseconds(500), [this, host] { tick(host); });
}

void simulated_hosts::dial(std::size_t from, std::size_t to) {
  schedule(from, now_ + 2 * std::max(machine(from).site.delay, machine(to).site.delay),
           [this, from, to] {
             if (!reaches(from, to) || machine(to).has_moved || !process(to).knows(from))
               return process(from).courier_to(to).dialled(0, true, "no answer");
             const connection_id id = connections_ += 2;
             sockets_[id] = {from, to, now_};
             sockets_[id + 1] = {to, from, now_};
             process(from).courier_to(to).dialled(id, true, {});
           });
}

void simulated_hosts::close(connection_id which) {
  transmit(which, std::nullopt);
  const auto end = sockets_.extract(which);
  if (!end) return;
  if (running(end.mapped().host))
    process(end.mapped().host).courier_to(end.mapped().other).closed(which);
}

void simulated_hosts::transmit(connection_id on, std::optional<messages::host_frame> what) {
  if (!sockets_.contains(on) || !sockets_.contains(on ^ 1U)) return;
  auto& end = sockets_[on ^ 1U];
  const auto& a = machine(end.host).site;
  const auto& b = machine(end.other).site;
  const std::uint64_t bytes = what ? messages::encoded_size(*what) : 0;
  const auto begin = std::max(end.busy_until, now_);
  end.busy_until = begin + std::chrono::microseconds(bytes * 1'000'000 /
                                                     std::min(a.rate_at(begin), b.rate_at(begin)));
  const auto due = end.busy_until + std::max(a.delay, b.delay);
  end.arriving.emplace_back(due, std::move(what));
  schedule(end.host, due, [this, on] { drain(on ^ 1U); });
}

void simulated_hosts::drain(connection_id which) {
  if (!sockets_.contains(which)) return;
  auto& end = sockets_[which];
  auto& receiver = process(end.host).courier_to(end.other);
  while (!hosts_[end.host].cut && !hosts_[end.other].cut && !end.arriving.empty() &&
         end.arriving.front().first <= now_) {
    auto what = std::move(end.arriving.front().second);
    end.arriving.pop_front();
    end.heard = now_;
    if (!what) return close(which);
    if (const auto* piece = std::get_if<messages::parcel>(&*what)) {
      take_parcel(which, *piece);
    } else if (const auto* said = std::get_if<messages::greeting>(&*what);
               said != nullptr && which % 2 == 1) {  // the end that was dialled
      receiver.visited(which, *said);
    } else {
      receiver.receive(which, *std::move(what));
    }
  }
}

void simulated_hosts::take_parcel(connection_id on, const messages::parcel& piece) {
  auto& end = sockets_[on];
  end.between_frames = piece.offset + piece.bytes.size() == piece.frame_size;
  const bool jumped = machine(end.host).clock_has_jumped || machine(end.other).clock_has_jumped;
  const auto rejected = [&] {
    const auto& all = process(end.host).counters().envelopes_refused;
    const auto out_of_time =
        all[static_cast<std::size_t>(messages::envelope_refusal::out_of_time)].load();
    return std::accumulate(all.begin(), all.end(), std::uint64_t{0}) - (jumped ? out_of_time : 0);
  };
  const auto before = rejected();
  open(on, piece, {++frames_});
  if (rejected() != before) {
    std::string text = "a host rejects an intact envelope; its reasons so far:";
    const auto& all = process(end.host).counters().envelopes_refused;
    for (std::size_t i = 0; i < all.size(); ++i) {
      if (all[i] > 0) text.append(" ").append(messages::envelope_refusal_names[i]);
    }
    throw std::logic_error(text);
  }
  if (piece.bare || piece.bytes.size() != piece.frame_size ||
      random_.uniform() >= network_.replay_rate)
    return;
  // From 1 ms to 16 s. The copy outlives the process that it is meant for.
  at(now_ + std::chrono::milliseconds(1U << random_.below(15)),
     [this, on, piece, number = frames_, host = end.host, other = end.other] {
       for (const auto& [id, later] : sockets_) {
         if (later.host == host && later.other == other && later.between_frames &&
             !hosts_[host].asleep)
           open(id, piece, {number, id == on});
       }
     });
}

void simulated_hosts::open(connection_id on, const messages::parcel& whole,
                           run_history::envelope what) {
  auto& receiver = process(sockets_[on].host);
  const std::uint64_t before = receiver.counters().frames_received;
  receiver.courier_to(sockets_[on].other).receive(on, whole);
  what.accepted = receiver.counters().frames_received != before;
  if (network_.replay_rate > 0) recorder_->history().envelopes.push_back(what);
}

}  // namespace starling::actors
