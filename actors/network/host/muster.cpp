#include "actors/network/host/muster.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/plan/plan.hpp"
#include "actors/network/host/wire/admission.hpp"
#include "actors/network/membership/host_lists.hpp"

namespace starling::actors {

using messages::host_phase;
using messages::host_status;
using messages::time_point;

namespace {

std::optional<std::size_t> only_parent(const plan& shared) {
  std::set<std::size_t> parents;
  for (std::uint32_t i = 0; shared.graph->aggregators() > 0 && i < shared.graph->members(); ++i) {
    if (!shared.lives_here({i})) continue;
    if (i >= shared.graph->nodes()) return std::nullopt;
    parents.insert(shared.home->host_of(*shared.graph->parent({i})));
  }
  return parents.size() == 1 ? std::optional(*parents.begin()) : std::nullopt;
}

}  // namespace

muster_options muster_of(const plan& shared, std::vector<std::size_t> absent) {
  const auto& hosts = shared.options.hosts;
  muster_options o;
  for (std::size_t i = 0; i < hosts.list.size(); ++i) {
    o.hosts.push_back(hosts.list[i].name);
    o.nodes.push_back(hosts.list[i].nodes);
    o.sites.push_back(hosts.list[i].is_site() ? 1 : 0);
    o.seats.push_back(hosts.list[i].is_seat());
    o.speaks_with.push_back(shared.home->speaks_with(i));
    o.leaves.push_back(hosts.list[i].gateway == hosts.list[shared.home->here()].name);
  }
  o.here = shared.home->here();
  o.leaf = !hosts.list[o.here].gateway.empty();
  for (std::size_t i = 0; i < hosts.list.size(); ++i) {
    if (i == o.here || o.speaks_with[i]) continue;
    const auto way = std::ranges::find(hosts.list, hosts.list[i].gateway, &host_options::name);
    // A gateway is ready with its leaves.
    if (way != hosts.list.end()) {
      o.nodes[static_cast<std::size_t>(way - hosts.list.begin())] += hosts.list[i].nodes;
      o.sites[static_cast<std::size_t>(way - hosts.list.begin())] += std::exchange(o.sites[i], 0);
    }
  }
  o.quorum = start_quorum(shared.options);
  o.absent = std::move(absent);
  const bool is_one_pipeline = shared.split && shared.options.nodes == shared.options.split.parts;
  o.sites_min = is_one_pipeline ? hosts.list.size() : hosts.minimum;
  o.start_within = hosts.start_within;
  o.finish_within = hosts.finish_within;
  o.parent = only_parent(shared);
  o.resumed_from = {shared.rounds_before()};
  o.rule = start_quorum_of(shared);
  o.return_within = hosts.return_within;
  o.needs_all = shared.program && shared.options.defaults.set == default_set::current;
  o.sparse = shared.home->is_sparse();
  o.follows_within = hosts.silence_max;
  return o;
}

attendance_options attendance_of(const muster_options& muster, const plan& shared) {
  const auto& hosts = shared.options.hosts;
  attendance_options o;
  o.hosts = muster.hosts;
  o.nodes = muster.nodes;
  o.speaks_with = muster.speaks_with;
  o.here = muster.here;
  o.seats = muster.seats;
  o.sites = muster.sites;
  o.sites_min = muster.sites_min;
  for (std::size_t i = 0; i < hosts.list.size(); ++i) {
    if (hosts.list[i].role == host_role::observer) o.nodes[i] = 0;
  }
  o.above.resize(hosts.list.size());
  const auto members = static_cast<std::uint32_t>(shared.graph->members());
  const auto root = shared.home->root();
  const auto home_of = [&](messages::node_id member) {
    return shared.home->moves_with_root(member) ? root : shared.home->first_host_of(member);
  };
  for (std::size_t i = 0; i < hosts.list.size() && shared.heals() && root == o.here; ++i)
    o.movable.push_back(i != root && shared.home->has_movable_aggregators(i));
  o.moves_back_after = 6 * hosts.silence_max;
  if (shared.graph->aggregators() == 0 && !shared.split) o.stalled_after = hosts.silence_max;
  o.links = shared.home->links();
  for (std::uint32_t i = 0; i < members && shared.graph->aggregators() > 0; ++i) {
    const auto parent = shared.graph->parent({i});
    if (!parent || home_of({i}) != o.here || home_of(*parent) == o.here) continue;
    const auto host = home_of(*parent);
    // The root's host takes over the aggregators that it lacks.
    const bool can_move = shared.heals() && shared.home->has_movable_aggregators(host);
    if (can_move && root == o.here) continue;
    o.above[host] = true;
    if (can_move && o.speaks_with[root]) o.fallback = root;
  }
  o.catches_up = shared.graph->aggregators() == 0 && !shared.votes() && !shared.buckets;
  o.has_backup_roots = shared.has_backup_roots();
  o.holds_stages = shared.split != nullptr;
  o.needs_others = !shared.search || shared.nodes_here() == 0;
  const bool idle = std::ranges::count(o.above, true) == 0 && shared.root_elsewhere();
  if (o.has_backup_roots && (idle || o.above[shared.home->root()])) {
    for (const auto candidate : shared.home->root_candidates(hosts)) o.above[candidate] = true;
  }
  o.quorum = shared.options.rounds.quorum;
  o.nodes_min = shared.root_elsewhere() ? 0 : updates_needed(shared);
  o.rule = quorum_of(shared);
  if (shared.lists) o.list = shared.lists->latest().number;
  if (shared.votes()) {
    o.voters_min =
        weighted_quorum{.unlisted = shared.roster().voters(), .byzantine = shared.voting_liars()}
            .needed();
  }
  o.waits = shared.options.rounds.mode != round_mode::asynchronous;
  o.back_within = hosts.silence_max / (o.rule.needs_majority() ? 10 : 2);
  o.return_within = hosts.return_within;
  return o;
}

muster::muster(muster_options options, time_point now)
    : options_(std::move(options)),
      peers_(options_.hosts.size()),
      round_(options_.resumed_from),
      deadline_(now + options_.start_within) {}

muster::effects muster::connected(std::size_t host, time_point /*now*/) {
  effects out;
  peers_[host].connected = true;
  rejected_.erase(host);
  tell(host, out);
  look(out);
  return out;
}

muster::effects muster::lost(std::size_t host, time_point /*now*/) {
  effects out;
  auto& gone = peers_[host];
  const bool ended = gone.phase == host_phase::finished || gone.phase == host_phase::leaving;
  gone = {.connected = false, .phase = ended ? gone.phase : std::nullopt, .counted = false};
  look(out);
  return out;
}

muster::effects muster::heard(std::size_t host, const host_status& what, time_point now) {
  effects out;
  auto& from = peers_[host];
  const bool waited = !leaves_ready();
  from.phase = what.phase;
  met_.insert(host);
  if (waited && leaves_ready()) tell_all(out);
  const bool begun = state_ == state::running || state_ == state::finishing;
  if (what.phase == host_phase::ready && begun && !from.counted) {
    out.tell.emplace_back(host, status(from));
  }

  // A guest has no weight, and may have stayed behind from a run that the others have finished.
  const bool is_running = what.phase == host_phase::running && !is_seat(host);
  if (state_ == state::gathering && is_running && what.without_you) begin(true, out);
  // A host that has begun has met the rule for all. The others may just be about to connect.
  if (state_ == state::gathering && options_.rule.needs_majority() && !options_.leaf &&
      (is_running || (what.phase == host_phase::finished && !is_seat(host)))) {
    deadline_ = std::min(deadline_.value(), now + options_.follows_within);
    follows_late_ = what.without_you;
  }
  look(out);
  return out;
}

muster::effects muster::closed(messages::round_number round) {
  effects out;
  round_ = round;
  if (state_ != state::gathering) return out;
  // Those whom it has not met may be at work, too. Who is late, the host of the root knows.
  for (std::size_t i = 0; i < peers_.size(); ++i) {
    peers_[i].counted = !is_seat(i) && !options_.leaves[i];
  }
  begin(false, out);
  return out;
}

muster::effects muster::finish(bool leaving, time_point now) {
  effects out;
  if (state_ == state::over || state_ == state::failed) return out;
  leaving_ = leaving;
  state_ = leaving ? state::over : state::finishing;
  deadline_ = now + options_.finish_within;
  tell_all(out);
  look(out);
  return out;
}

muster::effects muster::wake(time_point now) {
  effects out;
  look(out);
  if (!deadline_ || now < *deadline_) return out;
  if (state_ == state::finishing) {
    state_ = state::over;
    leaving_ = true;
    tell_all(out);
  } else if (state_ == state::gathering && options_.leaf &&
             std::ranges::any_of(peers_, &peer::connected)) {
    deadline_ = now + options_.start_within;  // its gateway decides
    return out;
  } else if (state_ == state::gathering) {
    const bool is_patient = options_.rule.needs_majority() || options_.needs_all;
    if (follows_late_ || enough()) {
      begin(follows_late_.value_or(false), out);
    } else if (options_.parent && peers_[*options_.parent].connected &&
               peers_[*options_.parent].phase <= host_phase::running &&
               (is_overdue_ || !is_patient)) {
      deadline_ = now + options_.start_within;  // it calls the nodes here, or leaves
      return out;
    } else if (is_patient && !std::exchange(is_overdue_, true)) {
      deadline_ = now + options_.return_within;
      out.waits = true;
      return out;
    } else {
      state_ = state::failed;
    }
  }
  deadline_.reset();
  return out;
}

muster::effects muster::see(host_set ready) {
  effects out;
  distant_ = std::move(ready);
  look(out);
  return out;
}

void muster::drop_majority(time_point now) {
  options_.rule.majorities.clear();
  if (state_ == state::gathering && std::exchange(is_overdue_, false))
    deadline_ = now + options_.start_within;
}

muster::effects muster::announce() const {
  effects out;
  tell_all(out);
  return out;
}

bool muster::has_met_neighbours() const {
  if (state_ != state::gathering || is_overdue_) return true;
  for (std::size_t i = 0; i < peers_.size(); ++i) {
    if (options_.speaks_with[i] && !is_absent(i) && !(peers_[i].connected && peers_[i].phase))
      return false;
  }
  return true;
}

bool muster::is_absent(std::size_t host) const {
  return std::ranges::find(options_.absent, host) != options_.absent.end();
}

bool muster::enough() const {
  if (options_.leaf) return false;
  host_set ready(peers_.size());
  std::size_t sites = 0;
  for (std::size_t i = 0; i < peers_.size(); ++i) {
    ready[i] = i == options_.here || (peers_[i].connected && peers_[i].phase) ||
               (i < distant_.size() && distant_[i]);
    if (ready[i] && i < options_.sites.size()) sites += options_.sites[i];
  }
  if (sites < options_.sites_min) return false;
  if (options_.rule.needs_majority()) return options_.rule.is_met(ready);
  weighted_quorum nodes{.weights = options_.nodes, .share = options_.quorum};
  host_set rejected(peers_.size());
  for (std::size_t i = 0; i < peers_.size(); ++i) {
    if (i != options_.here && (!options_.speaks_with[i] || is_seat(i))) nodes.weights[i] = 0;
    rejected[i] = rejected_.contains(i);
  }
  return nodes.is_met_without(ready, rejected);
}

std::optional<time_point> muster::next_deadline() const {
  const bool waits = state_ == state::gathering || state_ == state::finishing;
  return waits ? deadline_ : std::nullopt;
}

std::string muster::missing() const {
  std::string never_met;
  std::string left;  // they may have given up on the others first
  for (std::size_t i = 0; i < peers_.size(); ++i) {
    const bool there =
        (peers_[i].connected && peers_[i].phase) || (i < distant_.size() && distant_[i]);
    if ((!options_.speaks_with[i] && !options_.sparse) || i == options_.here || is_seat(i) || there)
      continue;
    auto& names = met_.contains(i) ? left : never_met;
    names += (names.empty() ? "" : ", ") + options_.hosts[i];
  }
  if (never_met.empty() && left.empty() && options_.rule.majorities.size() > 1)
    return "of an earlier list (provision --danger-force-removal does without them)";
  return never_met.empty() ? left : never_met;
}

/// Whether it is time to begin, or to end.
void muster::look(effects& out) {
  bool all = true;
  bool ended = true;
  for (std::size_t i = 0; i < peers_.size(); ++i) {
    if (options_.sparse && i != options_.here && !is_absent(i))
      all = all && i < distant_.size() && distant_[i];
    if (!options_.speaks_with[i]) continue;
    const auto& p = peers_[i];
    all = all && (is_seat(i) || is_absent(i) || (p.connected && p.phase.has_value()));
    const bool done = p.phase == host_phase::finished || p.phase == host_phase::leaving;
    ended = ended && (done || !p.connected);
  }
  if (state_ == state::gathering && options_.rule.needs_majority() && !options_.leaf &&
      (is_overdue_ || all))
    all = enough() || (all && options_.absent.empty() && !follows_earlier_list_);
  if (state_ == state::gathering && all) begin(false, out);
  if (state_ == state::finishing && ended) {
    state_ = state::over;
    leaving_ = true;
    tell_all(out);
  }
}

void muster::begin(bool late, effects& out) {
  state_ = state::running;
  deadline_.reset();
  out.begin = true;
  out.late = late;
  for (auto& p : peers_) p.counted = p.counted || (p.connected && p.phase.has_value());
  tell_all(out);
}

void muster::tell_all(effects& out) const {
  for (std::size_t i = 0; i < peers_.size(); ++i) {
    if (peers_[i].connected) tell(i, out);
  }
}

void muster::tell(std::size_t host, effects& out) const {
  if (state_ == state::gathering && (options_.leaves[host] || !leaves_ready())) return;
  out.tell.emplace_back(host, status(peers_[host]));
}

bool muster::leaves_ready() const {
  for (std::size_t i = 0; i < peers_.size(); ++i) {
    if (options_.leaves[i] && !is_absent(i) && !(peers_[i].connected && peers_[i].phase))
      return false;
  }
  return true;
}

host_status muster::status(const peer& to) const {
  const bool begun = state_ != state::gathering && state_ != state::failed;
  return {.phase = phase(), .without_you = begun && !to.counted, .round = round_};
}

host_phase muster::phase() const {
  if (leaving_) return host_phase::leaving;
  if (state_ == state::finishing || state_ == state::over) return host_phase::finished;
  return state_ == state::running ? host_phase::running : host_phase::ready;
}

}  // namespace starling::actors
