#include "actors/core/plan/round_roster.hpp"

#include <algorithm>
#include <cmath>
#include <set>

#include "actors/core/plan/swarm_options.hpp"
#include "actors/core/topology/permutation.hpp"
#include "messages/types/random.hpp"

namespace starling::actors {

using messages::node_id;
using messages::round_number;

std::size_t node_groups::drawn(double sample) const {
  const auto share = static_cast<std::size_t>(std::llround(sample * static_cast<double>(count)));
  return std::min(std::max<std::size_t>(share, 1), count);
}

bool round_roster::drawn(node_id node, round_number round) const {
  if (!active(node, round)) return false;
  if (options_->rounds.sample >= 1) return true;
  if (groups_ != nullptr) {
    if (node.value >= groups_->group_of.size()) return false;
    const random_permutation order(groups_->count,
                                   messages::substream(options_->seed, "sample", round.value));
    return order.position(groups_->group_of[node.value]) < groups_->drawn(options_->rounds.sample);
  }
  if (options_->adversaries.in_every_draw) {
    node.value = static_cast<std::uint32_t>(place_among_nodes(*options_, node));
  }
  const stratum s = stratum_of(node, round);
  return random_permutation(s.size, s.seed).position(node.value - s.first) < s.drawn;
}

std::vector<node_id> round_roster::all_drawn(round_number round) const {
  std::vector<node_id> all;
  if (groups_ != nullptr) {
    for (std::uint32_t i = 0; i < options_->nodes; ++i) {
      if (drawn({i}, round)) all.push_back({i});
    }
    return all;
  }
  for (std::uint64_t next = 0; next < options_->nodes;) {
    const stratum s = stratum_of({static_cast<std::uint32_t>(next)}, round);
    const random_permutation order(s.size, s.seed);
    for (std::uint64_t i = 0; i < s.drawn; ++i) {
      node_id one{static_cast<std::uint32_t>(s.first + (s.drawn < s.size ? order.at(i) : i))};
      if (options_->adversaries.in_every_draw) one = node_at_place(*options_, one.value);
      if (active(one, round)) all.push_back(one);
    }
    next += s.size;
  }
  std::sort(all.begin(), all.end());
  return all;
}

round_roster::stratum round_roster::stratum_of(node_id node, round_number round) const {
  const auto& o = *options_;
  const auto seed = messages::substream(o.seed, "sample", round.value);
  const auto drawn = std::clamp<std::uint64_t>(share(o.rounds.sample), 1, o.nodes);
  const std::uint64_t liars = o.adversaries.in_every_draw ? o.adversaries.count : 0;
  const std::uint64_t honest = o.nodes - liars;
  const std::uint64_t liars_drawn = (liars * drawn + o.nodes / 2) / o.nodes;
  if (node.value < honest) return {0, honest, drawn - liars_drawn, seed};
  return {honest, liars, liars_drawn, messages::mix(seed)};
}

bool round_roster::active(node_id node, round_number round) const {
  return !observes(node) && has_particle(*events_, node, round);
}

std::vector<node_id> round_roster::idle(round_number round) const {
  std::set<node_id> named;
  for (const auto& e : events_->spawn) named.insert(e.node);
  for (const auto& e : events_->retire) named.insert(e.node);
  for (const auto& m : events_->move) named.insert({m.from, m.to});
  std::erase_if(named, [&](node_id node) { return has_particle(*events_, node, round); });
  return {named.begin(), named.end()};
}

bool round_roster::observes(node_id node) const {
  std::size_t end = 0;
  for (const auto& host : options_->hosts.list) {
    end += host.nodes;
    if (node.value < end) return host.role == host_role::observer;
  }
  return false;
}

std::size_t round_roster::voters() const {
  std::size_t guests = 0;
  for (const auto& host : options_->hosts.list) {
    if (host.is_seat()) guests += host.nodes;
  }
  return options_->nodes - guests;
}

std::size_t round_roster::observers() const {
  std::size_t count = 0;
  for (const auto& host : options_->hosts.list) {
    if (host.role == host_role::observer) count += host.nodes;
  }
  return count;
}

std::optional<node_id> round_roster::moves_to(node_id node, round_number round) const {
  for (const auto& m : events_->move) {
    if (m.from == node && m.round == round) return m.to;
  }
  return std::nullopt;
}

std::optional<node_id> round_roster::comes_from(node_id node, round_number round) const {
  for (const auto& m : events_->move) {
    if (m.to == node && m.round == round) return m.from;
  }
  return std::nullopt;
}

std::optional<round_number> round_roster::spawned(node_id node, round_number round) const {
  std::optional<round_number> last;
  for (const auto& e : events_->spawn) {
    if (e.node == node && e.round <= round) last = std::max(last.value_or(e.round), e.round);
  }
  return last;
}

bool round_roster::away(node_id node, round_number round) const {
  const auto& faults = options_->faults;
  for (const auto& a : faults.absences) {
    if (a.node == node && a.from <= round && round < a.until) return true;
  }
  if (faults.absent <= 0) return false;
  return among(share(faults.absent), node,
               messages::substream(options_->seed, "absent", round.value));
}

std::uint64_t round_roster::share(double fraction) const {
  return static_cast<std::uint64_t>(std::llround(fraction * static_cast<double>(options_->nodes)));
}

/// Whether `node` is one of the first `count` in the order that `seed` draws.
bool round_roster::among(std::uint64_t count, node_id node, std::uint64_t seed) const {
  return random_permutation(options_->nodes, seed).position(node.value) < count;
}

bool round_roster::crashes(node_id node, round_number round) const {
  const auto& crashes = options_->faults.crashes;
  return std::any_of(crashes.begin(), crashes.end(),
                     [&](const auto& c) { return c.node == node && c.round == round; });
}

messages::duration round_roster::work(node_id node) const {
  const auto& faults = options_->faults;
  const bool slow = node.value < faults.slow;
  const std::chrono::duration<double, std::micro> time =
      faults.work * (slow ? faults.slow_factor : 1.0);
  // If adversaries lost every tie, a quorum would close each round without them, and any rule would
  // seem to withstand them. So they answer first.
  const auto& o = *options_;
  const bool race = o.adversaries.count > 0 && o.rounds.mode == round_mode::synchronous &&
                    o.rounds.quorum < 1 && faults.work.count() > 0;
  constexpr std::size_t places_max = 1000;
  const auto place = race ? std::min(o.nodes - 1 - place_among_nodes(o, node), places_max) : 0;
  return std::chrono::duration_cast<messages::duration>(time) +
         std::chrono::microseconds(static_cast<std::int64_t>(place));
}

}  // namespace starling::actors
