#include "actors/network/membership/attendance.hpp"
#include "messages/assertion.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace starling::actors {

using messages::host_phase;
using messages::host_status;
using messages::round_number;
using messages::time_point;

namespace {

/// "60 s", "2.5 s".
std::string in_seconds(messages::duration time) {
  if (const auto hours = std::chrono::floor<std::chrono::hours>(time);
      hours == time && hours.count() > 1)
    return std::to_string(hours.count()) + " h";
  const auto tenths = std::chrono::duration_cast<std::chrono::milliseconds>(time).count() / 100;
  const auto rest = tenths % 10 == 0 ? "" : "." + std::to_string(tenths % 10);
  return std::to_string(tenths / 10) + rest + " s";
}

}  // namespace

attendance::attendance(attendance_options options)
    : options_(std::move(options)), peers_(options_.hosts.size()) {
  find_reachable();
}

attendance::notices attendance::begin(time_point now) {
  notices out;
  running_ = true;
  for (std::size_t i = 0; i < peers_.size(); ++i) {
    if (!options_.speaks_with[i] || peers_[i].connected) continue;
    if (is_seat(i) || peers_[i].rejected) {
      peers_[i].gone = true;  // nobody has said that he will come
    } else {
      miss(i, now, out);
    }
  }
  judge(now, out);
  return out;
}

attendance::notices attendance::connected(std::size_t host, time_point now) {
  notices out;
  auto& p = peers_[host];
  p.connected = true;
  p.heard = p.done = p.left = p.finished = p.stopped = false;
  if (reachable_.empty()) p.report = {};
  p.gone_at.reset();
  p.returned = round_;
  judge(now, out);
  return out;
}

attendance::notices attendance::lost(std::size_t host, time_point now) {
  notices out;
  auto& p = peers_[host];
  p.took_part = p.took_part || (running_ && p.connected && !p.gone);
  p.connected = p.heard = false;
  if (running_ && !p.gone && p.report.stopping) {
    p.stopped = true;
    lose(host, "has left for now", out);
  } else if (running_ && !p.gone && p.done) {
    p.left = true;
    lose(host, "is done", out);
  } else if (running_ && !p.gone && options_.rule.needs_majority()) {
    lose(host, "is gone", out, run_cause::host_lost);
  } else if (running_ && !p.gone) {
    miss(host, now, out);
  }
  judge(now, out);
  return out;
}

attendance::notices attendance::rejected(std::size_t host, time_point now) {
  notices out;
  auto& p = peers_[host];
  p.connected = p.heard = false;
  p.rejected = true;
  p.gone = p.gone || running_;  // before the run, a change would wake the nodes
  p.gone_at.reset();
  judge(now, out);
  return out;
}

attendance::notices attendance::heard(std::size_t host, const host_status& what, time_point now) {
  notices out;
  auto& p = peers_[host];
  // A restarted host is running as soon as it has met one other, but has closed no round yet.
  const bool restarted = what.phase == host_phase::ready ||
                         (what.phase == host_phase::running && !p.heard && what.round.value == 0);
  p.heard = true;
  p.rejected = false;
  p.took_part = p.took_part || (!p.gone && what.phase != host_phase::ready);
  const bool stops = what.phase == host_phase::leaving && p.report.stopping && !p.finished;
  p.done = what.phase == host_phase::finished || (what.phase == host_phase::leaving && !stops);
  p.finished = p.finished || what.phase == host_phase::finished;
  const bool above = host < options_.above.size() && options_.above[host];
  if (above && running_ && !options_.has_backup_roots && round_.value > 0 &&
      what.phase == host_phase::ready) {
    out.push_back({options_.hosts[host], "has restarted after round " +
                                             std::to_string(round_.value) +
                                             "; if it is behind, its rounds are repeated here"});
  }
  if (stops) {
    p.stopped = true;
    if (running_ && !p.gone) lose(host, "has left for now", out);
  } else if (what.phase == host_phase::leaving) {
    p.left = true;
    if (running_ && !p.gone) lose(host, "has left", out);
  } else if (options_.catches_up && running_ && !p.gone && restarted &&
             what.round.value + 1 < round_.value && !is_needed(host)) {
    lose(host, "has restarted", out);
  } else if (p.gone && what.phase != host_phase::ready) {
    const bool level = what.round.value + 1 >= round_.value;
    if (level || options_.nodes[host] == 0) welcome(host, out);
  }
  judge(now, out);
  return out;
}

attendance::notices attendance::reported(std::size_t host, const host_report& what,
                                         time_point now) {
  notices out;
  auto& p = peers_[host];
  p.report = what;
  p.has_reported = true;
  if (!what.stored_list.empty()) p.stored_list = what.stored_list;
  judge(now, out);
  return out;
}

attendance::notices attendance::store_list(std::string label, std::vector<host_majority> majorities,
                                           time_point now) {
  STARLING_ASSERT(options_.rule.needs_majority() && !majorities.empty(),
                  "a list changes without a majority rule");
  stored_list_ = std::move(label);
  options_.rule.majorities = std::move(majorities);
  return wake(now);
}

bool attendance::may_change_list() const {
  if (stored_list_.empty()) return false;
  if (std::ranges::count(peers_, stored_list_, &peer::running_list) > 0) return true;
  host_set stored(peers_.size());
  for (std::size_t i = 0; i < peers_.size(); ++i) stored[i] = has_stored_list(i);
  stored = options_.rule.with_leaves(std::move(stored));
  const auto& all = options_.rule.majorities;
  // A host that is new in the latest list can have no other.
  return std::ranges::all_of(all, [&](const host_majority& one) {
    return one.weight_of(stored) + (&one == &all.back() ? one.newcomers : 0) >= one.needed();
  });
}

attendance::notices attendance::follow_root(const attendance_options& options, time_point now) {
  options_.movable = options.movable;
  options_.fallback = options.fallback;
  options_.nodes_min = options.nodes_min;
  for (auto& p : peers_) p.moved = false;
  return move_root(options.above, now);
}

host_report attendance::own_report() const {
  host_report report{.stored_list = stored_list_};
  for (std::uint32_t i = 0; i < peers_.size(); ++i) {
    const auto& p = peers_[i];
    if (p.moved) report.moved.push_back(i);
    const bool is_linked = (p.connected && p.heard && !p.stopped && !p.left) || p.finished;
    if (!reachable_.empty() && options_.speaks_with[i] && !is_linked)
      report.unreachable.push_back(i);
  }
  if (has_announced_ && reachable_.empty()) report.awaited = missing_hosts();
  return report;
}

/// A link counts unless either end denies it, so a liar can only cut its own.
void attendance::find_reachable() {
  if (options_.links.empty()) return;
  const auto own = reachable_.empty() ? std::vector<std::uint32_t>() : own_report().unreachable;
  const auto denies = [&](std::size_t host, std::size_t other) {
    if (host == options_.here) return std::ranges::binary_search(own, other);
    const auto& p = peers_[host];
    return !p.has_reported || p.report.stopping ||
           std::ranges::binary_search(p.report.unreachable, other);
  };
  reachable_.assign(peers_.size(), false);
  reachable_[options_.here] = true;
  for (std::vector open{options_.here}; !open.empty();) {
    const auto host = open.back();
    open.pop_back();
    for (const auto next : options_.links[host]) {
      if (reachable_[next] || denies(host, next) || denies(next, host)) continue;
      reachable_[next] = true;
      open.push_back(next);
    }
  }
}

/// They return only after a while, because each move costs a part of a round.
void attendance::move_aggregators(time_point now, notices& out) {
  for (std::size_t i = 0; i < options_.movable.size(); ++i) {
    auto& p = peers_[i];
    if (!options_.movable[i] || p.finished) continue;
    if (!is_there(i)) {
      p.moves_back_at.reset();
      if (!std::exchange(p.moved, true))
        out.push_back({options_.hosts[i], "the root takes over its aggregators"});
    } else if (p.moved && !p.moves_back_at) {
      p.moves_back_at = now + options_.moves_back_after;
    } else if (p.moved && now >= *p.moves_back_at) {
      p.moved = false;
      p.moves_back_at.reset();
      if (p.gone) welcome(i, out);
      out.push_back({options_.hosts[i], "has its aggregators again"});
    }
  }
}

void attendance::follow_waiting_above(notices& out) {
  const host_report* waiting = nullptr;
  const bool has_root = options_.fallback && is_there(*options_.fallback);
  for (std::size_t i = 0; i < options_.above.size(); ++i) {
    const bool decides = has_root ? i == *options_.fallback : static_cast<bool>(options_.above[i]);
    if (decides && is_there(i) && !peers_[i].report.awaited.empty()) waiting = &peers_[i].report;
  }
  if (std::exchange(waits_above_, waiting != nullptr) || waiting == nullptr) return;
  out.push_back({names_of(waiting->awaited),
                 "needed to continue; the hosts above this one are waiting",
                 run_cause::hosts_missing});
}

/// A peer that reaches too few hosts sends nothing, although it is connected to this one. After a
/// common wait, it first has the time to find the others again.
void attendance::pass_over_waiting(time_point now, notices& out) {
  for (std::size_t i = 0; i < peers_.size() && options_.stalled_after; ++i) {
    auto& p = peers_[i];
    if (held() || p.gone || !p.connected || p.report.awaited.empty() || is_needed(i)) {
      p.stalled_at.reset();
    } else if (!p.stalled_at) {
      p.stalled_at = now + *options_.stalled_after;
    } else if (now >= *p.stalled_at) {
      p.stalled_at.reset();
      p.returned = round_;
      lose(i, "reaches too few hosts", out, run_cause::host_lost);
    }
  }
}

/// Whoever comes back from a long way behind is waited for once it works with the others.
attendance::notices attendance::proposed(std::size_t host, round_number round, time_point now) {
  notices out;
  const auto& p = peers_[host];
  const bool is_leaving = p.stopped || p.left;  // its last update may follow its goodbye
  if (p.gone && p.connected && !is_leaving && round > p.returned) welcome(host, out);
  judge(now, out);
  return out;
}

attendance::notices attendance::wake(time_point now) {
  notices out;
  for (std::size_t i = 0; i < peers_.size(); ++i) {
    if (running_ && peers_[i].gone_at && *peers_[i].gone_at <= now)
      lose(i, options_.rule.needs_majority() ? "is not connected" : "is gone", out,
           run_cause::host_lost);
  }
  judge(now, out);
  return out;
}

std::optional<time_point> attendance::next_deadline() const {
  if (!running_ || !given_up_.empty()) return std::nullopt;
  std::optional<time_point> first;
  if (held_since_) first = *held_since_ + options_.return_within;
  for (const auto& p : peers_) {
    for (const auto& due : {p.gone_at, p.moves_back_at, p.stalled_at}) {
      if (due) first = std::min(first.value_or(*due), *due);
    }
  }
  return first;
}

void attendance::miss(std::size_t host, time_point now, notices& out) {
  peers_[host].gone_at = now + options_.back_within;
  if (options_.rule.needs_majority()) return;
  out.push_back({options_.hosts[host], "no connection; its nodes are waited for, " +
                                           in_seconds(options_.back_within) + " at most"});
}

void attendance::lose(std::size_t host, const char* why, notices& out, run_cause cause) {
  peers_[host].gone = true;
  peers_[host].gone_at.reset();
  out.push_back(
      {options_.hosts[host], std::string(why) + "; its nodes are no longer awaited", cause});
}

void attendance::welcome(std::size_t host, notices& out) {
  peers_[host].gone = false;
  const bool before = std::exchange(peers_[host].took_part, true);
  if (running_) out.push_back({options_.hosts[host], before ? "is back" : "has joined"});
}

void attendance::judge(time_point now, notices& out) {
  find_reachable();
  if (!running_ || !given_up_.empty()) return;
  move_aggregators(now, out);
  follow_waiting_above(out);
  for (std::size_t i = 0; i < peers_.size(); ++i) {
    if (peers_[i].gone && is_there(i) && is_needed(i)) welcome(i, out);
  }
  if (enough(false)) {
    held_since_.reset();
    has_announced_ = false;
    return pass_over_waiting(now, out);
  }
  const bool hopeful = enough(true);
  const auto within = in_seconds(options_.return_within);
  if (!held_since_) held_since_ = now;
  pass_over_waiting(now, out);
  // A host that has just begun is still connecting, which is no news.
  const bool is_connecting =
      options_.rule.needs_majority() && std::ranges::any_of(peers_, [](const peer& p) {
        return p.gone_at.has_value() || (p.connected && !p.heard && !p.took_part);
      });
  if (!is_connecting && !std::exchange(has_announced_, true)) {
    // That they are gone is said with it.
    std::erase_if(out, [this](const notice& one) {
      return !options_.rule.needs_majority() || one.cause == run_cause::unspecified;
    });
    if (hopeful) {
      out.push_back({missing(),
                     "needed to continue; waiting " + within +
                         " at most; then the run ends with the result so far",
                     run_cause::hosts_missing});
    }
  }
  if (hopeful && now < *held_since_ + options_.return_within) return;
  given_up_ = "cannot continue without " + missing() + ", gone " +
              (hopeful ? "for " + within : "permanently");
  if (lacks_sites(false) && !options_.holds_stages)
    given_up_ += " (hosts.minimum is " + std::to_string(options_.sites_min) + ')';
  finished_elsewhere_ = !hopeful && std::ranges::any_of(peers_, &peer::finished);
  if (finished_elsewhere_) given_up_ += ": the run has finished there";
}

bool attendance::is_needed(std::size_t host) const {
  std::size_t others = 0;
  std::size_t sites = 0;
  host_set awaited(peers_.size());
  for (std::size_t i = 0; i < peers_.size(); ++i) {
    const bool is_distant = !reachable_.empty() && !options_.speaks_with[i] && reachable_[i];
    if (i != options_.here && !is_distant &&
        (i == host || !options_.speaks_with[i] || peers_[i].gone))
      continue;
    awaited[i] = true;
    others += options_.nodes[i];
    if (i < options_.sites.size()) sites += options_.sites[i];
  }
  const auto& suffices = options_.rule.can_aggregate_everywhere
                             ? options_.rule.can_aggregate_everywhere
                             : options_.rule.can_aggregate;
  if (suffices && !suffices(options_.rule.with_leaves(std::move(awaited)))) return true;
  const bool counts_sites = !has_above();
  return others < options_.nodes_min || (counts_sites && sites < options_.sites_min) ||
         options_.holds_stages;
}

/// One that has come back counts once it has said how far it is: until then it may be that this
/// host is the one that was away, and its round is not to be closed without the others.
bool attendance::is_there(std::size_t host) const {
  const auto& p = peers_[host];
  return !p.left && !p.stopped && (!p.gone || (p.connected && p.heard));
}

bool attendance::has_above() const {
  return std::ranges::count(options_.above, true) > 0;
}

/// A host with a later list may have helped that one into force.
bool attendance::is_ahead(std::size_t host) const {
  return number_in_label(peers_[host].stored_list) >
         std::max(options_.list, number_in_label(stored_list_));
}

host_set attendance::present(bool hopeful) const {
  host_set hosts(peers_.size());
  for (std::size_t i = 0; i < peers_.size(); ++i) {
    const auto& p = peers_[i];
    const bool is_new = options_.rule.needs_majority() && !p.heard;
    const bool is_seen = (options_.speaks_with[i] && is_there(i) && !is_new) ||
                         (!reachable_.empty() && reachable_[i]);
    hosts[i] = i == options_.here || p.finished || (hopeful ? !p.left : is_seen && !is_ahead(i));
  }
  return hosts;
}

bool attendance::lacks_sites(bool hopeful) const {
  std::size_t sites = 0;
  for (std::size_t i = 0; i < options_.sites.size(); ++i) {
    const auto& p = peers_[i];
    const bool is_seen =
        (p.connected && p.heard && !p.stopped) || (!reachable_.empty() && reachable_[i]);
    if (i == options_.here || p.finished || (!p.left && (hopeful || is_seen)))
      sites += options_.sites[i];
  }
  return sites < options_.sites_min;
}

bool attendance::enough(bool hopeful) const {
  const auto counts = [&](std::size_t i) {
    return i == options_.here || (hopeful ? !peers_[i].left : is_there(i));
  };
  if (has_above()) {
    if (options_.fallback && is_there(*options_.fallback)) return true;
    for (std::size_t i = 0; i < peers_.size(); ++i) {
      if (options_.above[i] && counts(i)) return true;
    }
    return false;
  }
  if (lacks_sites(hopeful)) return false;
  if (!options_.needs_others) return true;
  if (!options_.rule.is_met(present(hopeful))) return false;
  if (!options_.waits || options_.rule.needs_majority()) return true;
  std::size_t updates = 0;  // the last ones of a host that has left may still be here
  for (std::size_t i = 0; i < peers_.size(); ++i) {
    if (counts(i) || peers_[i].left) updates += options_.nodes[i];
  }
  if (updates < options_.nodes_min) return false;
  weighted_quorum remaining{.weights = std::vector<std::size_t>(peers_.size()),
                            .tie = tie_rule::first_member};
  host_set there(peers_.size());
  for (std::size_t i = 0; i < peers_.size(); ++i) {
    there[i] = counts(i);
    if (i != options_.here && (!options_.speaks_with[i] || is_seat(i))) continue;
    if (options_.voters_min > 0 && is_seat(i)) continue;  // a guest has no vote
    if (peers_[i].left || (peers_[i].stopped && !hopeful)) continue;
    remaining.weights[i] = options_.has_backup_roots ? 1 : options_.nodes[i];  // as in the election
  }
  if (options_.voters_min > 0) return remaining.weight_of(there) >= options_.voters_min;
  // A quorum that half of the nodes can reach says that parts may go on by themselves.
  if (options_.quorum <= 0.5) remaining.share = options_.quorum;
  return remaining.is_met(there);
}

std::vector<std::uint32_t> attendance::missing_hosts() const {
  const bool tree = has_above();
  const bool short_of_sites = !tree && lacks_sites(false);
  std::vector<std::uint32_t> hosts;
  for (std::uint32_t i = 0; i < peers_.size(); ++i) {
    const bool awaited = (short_of_sites || (!tree && options_.rule.needs_majority())) &&
                         !(peers_[i].connected && peers_[i].heard);
    const bool is_watched = tree ? options_.above[i] : options_.speaks_with[i];
    const bool is_missing =
        reachable_.empty() ? is_watched && (!is_there(i) || awaited) : !reachable_[i];
    if (is_missing && !is_seat(i)) hosts.push_back(i);
  }
  return hosts;
}

std::string attendance::names_of(const std::vector<std::uint32_t>& hosts) const {
  std::string names;
  for (const auto host : hosts) names += (names.empty() ? "" : ", ") + options_.hosts[host];
  return names;
}

std::string attendance::missing() const {
  auto hosts = missing_hosts();
  if (!hosts.empty() || options_.list == 0) return names_of(hosts);
  for (std::uint32_t i = 0; i < peers_.size(); ++i) {
    if (is_ahead(i)) hosts.push_back(i);
  }
  return hosts.empty() ? "of the new list" : names_of(hosts) + " (with a newer list of hosts)";
}

}  // namespace starling::actors
