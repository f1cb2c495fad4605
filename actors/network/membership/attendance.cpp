#include "actors/network/membership/attendance.hpp"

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
  const auto tenths = std::chrono::duration_cast<std::chrono::milliseconds>(time).count() / 100;
  const auto rest = tenths % 10 == 0 ? "" : "." + std::to_string(tenths % 10);
  return std::to_string(tenths / 10) + rest + " s";
}

}  // namespace

attendance::attendance(attendance_options options)
    : options_(std::move(options)), peers_(options_.hosts.size()) {}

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
  p.heard = p.done = p.left = p.finished = false;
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
  if (running_ && !p.gone && p.done) {
    p.left = true;
    lose(host, "is done", out);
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
  p.done = what.phase == host_phase::finished || what.phase == host_phase::leaving;
  p.finished = p.finished || what.phase == host_phase::finished;
  const bool above = host < options_.above.size() && options_.above[host];
  if (above && running_ && !options_.has_backup_roots && round_.value > 0 &&
      what.phase == host_phase::ready) {
    out.push_back({options_.hosts[host], "has restarted after round " +
                                             std::to_string(round_.value) +
                                             "; if it is behind, its rounds are repeated here"});
  }
  if (what.phase == host_phase::leaving) {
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

/// Whoever comes back from a long way behind is waited for once it works with the others.
attendance::notices attendance::proposed(std::size_t host, round_number round, time_point now) {
  notices out;
  const auto& p = peers_[host];
  if (p.gone && p.connected && round > p.returned) welcome(host, out);
  judge(now, out);
  return out;
}

attendance::notices attendance::wake(time_point now) {
  notices out;
  for (std::size_t i = 0; i < peers_.size(); ++i) {
    if (running_ && peers_[i].gone_at && *peers_[i].gone_at <= now)
      lose(i, "is gone", out, run_cause::host_lost);
  }
  judge(now, out);
  return out;
}

std::optional<time_point> attendance::next_deadline() const {
  if (!running_ || !given_up_.empty()) return std::nullopt;
  std::optional<time_point> first;
  if (held_since_) first = *held_since_ + options_.return_within;
  for (const auto& p : peers_) {
    if (p.gone_at) first = std::min(first.value_or(*p.gone_at), *p.gone_at);
  }
  return first;
}

void attendance::miss(std::size_t host, time_point now, notices& out) {
  peers_[host].gone_at = now + options_.back_within;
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
  if (!running_ || !given_up_.empty()) return;
  for (std::size_t i = 0; i < peers_.size(); ++i) {
    if (peers_[i].gone && is_there(i) && is_needed(i)) welcome(i, out);
  }
  if (enough(false)) {
    held_since_.reset();
    return;
  }
  const bool hopeful = enough(true);
  const auto within = in_seconds(options_.return_within);
  if (!held_since_) {
    held_since_ = now;
    out.clear();  // that they are gone is said with it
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
  if (!hopeful && std::ranges::any_of(peers_, &peer::finished)) given_up_ += finished_note;
}

bool attendance::is_needed(std::size_t host) const {
  std::size_t others = 0;
  std::size_t sites = 0;
  for (std::size_t i = 0; i < peers_.size(); ++i) {
    if (i != options_.here && (i == host || !options_.speaks_with[i] || peers_[i].gone)) continue;
    others += options_.nodes[i];
    if (i < options_.sites.size()) sites += options_.sites[i];
  }
  const bool counts_sites = std::ranges::find(options_.above, true) == options_.above.end();
  return others < options_.nodes_min || (counts_sites && sites < options_.sites_min) ||
         options_.holds_stages;
}

/// One that has come back counts once it has said how far it is: until then it may be that this
/// host is the one that was away, and its round is not to be closed without the others.
bool attendance::is_there(std::size_t host) const {
  const auto& p = peers_[host];
  return !p.left && (!p.gone || (p.connected && p.heard));
}

bool attendance::lacks_sites(bool hopeful) const {
  std::size_t sites = 0;
  for (std::size_t i = 0; i < options_.sites.size(); ++i) {
    const auto& p = peers_[i];
    if (i == options_.here || p.finished || (!p.left && (hopeful || (p.connected && p.heard))))
      sites += options_.sites[i];
  }
  return sites < options_.sites_min;
}

bool attendance::enough(bool hopeful) const {
  const auto counts = [&](std::size_t i) {
    return i == options_.here || (hopeful ? !peers_[i].left : is_there(i));
  };
  if (std::ranges::find(options_.above, true) != options_.above.end()) {
    for (std::size_t i = 0; i < peers_.size(); ++i) {
      if (options_.above[i] && counts(i)) return true;
    }
    return false;
  }
  if (lacks_sites(hopeful)) return false;
  if (!options_.waits) return true;
  std::size_t updates = 0;  // the last ones of a host that has left may still be here
  for (std::size_t i = 0; i < peers_.size(); ++i) {
    if (counts(i) || peers_[i].left) updates += options_.nodes[i];
  }
  if (updates < options_.nodes_min) return false;
  std::size_t all = 0;
  std::size_t there = 0;
  std::optional<bool> first;  // whether the first that has not left is there
  for (std::size_t i = 0; i < peers_.size(); ++i) {
    if (i != options_.here && (!options_.speaks_with[i] || is_seat(i))) continue;
    if (options_.voters_min > 0 && is_seat(i)) continue;                    // a guest has no vote
    const auto weight = options_.has_backup_roots ? 1 : options_.nodes[i];  // as in the election
    if (weight == 0 || peers_[i].left) continue;
    all += weight;
    if (!first) first = counts(i);
    if (counts(i)) there += weight;
  }
  if (options_.voters_min > 0) return there >= options_.voters_min;
  if (2 * there > all || (2 * there == all && first.value_or(true))) return true;
  // A quorum that half of the nodes can reach says that parts may go on by themselves.
  const auto needed = options_.quorum * static_cast<double>(all);
  return options_.quorum <= 0.5 && static_cast<double>(there) >= needed - 1e-9;
}

std::string attendance::missing() const {
  const bool tree = std::ranges::find(options_.above, true) != options_.above.end();
  std::string names;
  for (std::size_t i = 0; i < peers_.size(); ++i) {
    const bool awaited = !tree && lacks_sites(false) && !(peers_[i].connected && peers_[i].heard);
    if (!(tree ? options_.above[i] : options_.speaks_with[i]) || (is_there(i) && !awaited))
      continue;
    if (is_seat(i)) continue;
    names += (names.empty() ? "" : ", ") + options_.hosts[i];
  }
  return names;
}

}  // namespace starling::actors
