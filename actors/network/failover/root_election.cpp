#include "actors/network/failover/root_election.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/plan/quorum.hpp"

namespace starling::actors {

root_election::root_election(options how, messages::time_point now)
    : how_(std::move(how)),
      hosts_{{how_.here, how_.start}},
      started_together_{how_.here},
      root_(how_.candidates.front()),
      started_(now),
      waiting_since_(now) {}

bool root_election::is_candidate(std::size_t host) const {
  return std::ranges::count(how_.candidates, host) > 0;
}

std::size_t root_election::majority() const {
  return weighted_quorum{.unlisted = how_.voters.size()}.needed();
}

template <class Test>
std::size_t root_election::count_voters(Test test) const {
  return static_cast<std::size_t>(std::ranges::count_if(hosts_, [&](const auto& one) {
    return one.second.recovered && how_.voters.contains(one.first) && test(one.second);
  }));
}

bool root_election::reaches_majority() const {
  return count_voters([](const auto&) { return true; }) >= majority();
}

/// Only candidates are trusted to begin a term, so a Byzantine voter cannot depose a root.
void root_election::hear(std::size_t host, const root_status& said) {
  hosts_[host] = said;
  if (!how_.voters.contains(host)) return;
  auto& me = self();
  if (!said.recovered) started_together_.insert(host);
  const bool informs = !me.recovered && said.term <= UINT32_MAX && said.confirmed.term <= said.term;
  if (informs) me.confirmed = std::max(me.confirmed, said.confirmed);
  if (said.term > me.term && (informs || is_candidate(host))) {
    me.term = said.term;
    me.leads = false;
  }
  if (said.leads && is_candidate(host) && said.term >= root_term_) {
    root_ = host;
    root_term_ = said.term;
  }
}

bool root_election::follows() const {
  const auto leader = hosts_.find(root_);
  return leader != hosts_.end() && leader->second.leads && leader->second.term == own().term;
}

void root_election::recover(messages::time_point now) {
  // A candidate counts what an earlier process of this host said until that connection has ended.
  const bool forgotten =
      now >= started_ + 2 * how_.silence_max ||
      std::ranges::all_of(how_.candidates, [this](auto one) { return hosts_.contains(one); });
  const bool meets_every_majority =
      count_voters([](const auto&) { return true; }) > how_.voters.size() - majority();
  self().recovered = forgotten && (meets_every_majority || started_together_.size() >= majority());
}

/// Then a later confirmation is false, or of a state that is lost, and waiting for it cannot help.
bool root_election::holds_best_surviving_state() const {
  const auto& me = own();
  const bool is_best = std::ranges::all_of(how_.candidates, [&](auto one) {
    const auto other = hosts_.find(one);
    return other != hosts_.end() && !other->second.leads && other->second.held <= me.held;
  });
  if (!is_best || me.held > root_position{} || how_.nodes_hold_model) return is_best;
  // Starting from nothing must not discard what most hosts have trained.
  const auto untrained = std::ranges::count_if(closed_, [this](const auto& one) {
    return one.second == 0 && how_.voters.contains(one.first) && hosts_.contains(one.first);
  });
  return how_.start.confirmed == root_position{} &&
         static_cast<std::size_t>(untrained) + 1 >= majority();
}

void root_election::campaign(messages::time_point now) {
  auto& me = self();
  const bool is_best = holds_best_surviving_state();
  const auto backed = [&](auto test) {
    // A candidate's state is final only once it is in the new term.
    const bool overrules = is_best && std::ranges::all_of(how_.candidates, [&](auto one) {
                             return test(hosts_.at(one));
                           });
    return count_voters([&](const root_status& voter) {
             return (overrules || voter.confirmed <= me.held) && test(voter);
           }) >= majority();
  };
  if (standing_ == me.term && backed([&](const auto& voter) { return voter.term == me.term; })) {
    standing_.reset();
    me.leads = true;
    root_ = how_.here;
    root_term_ = me.term;
    return;
  }
  if (standing_ == me.term && backed([&](const auto& voter) { return voter.term <= me.term; }))
    return;

  const auto& all = how_.candidates;
  const auto place = static_cast<std::size_t>(std::ranges::find(all, how_.here) - all.begin());
  auto due = waiting_since_ + (me.term > 0 ? how_.silence_max / 2 : messages::duration());
  for (std::size_t i = 0; i < all.size(); ++i) {  // each better candidate has its turn first
    const auto other = hosts_.find(all[i]);
    if (other != hosts_.end() && std::pair(other->second.held, place) > std::pair(me.held, i))
      due += 2 * how_.silence_max;
  }
  if (now < due) return;
  std::set<std::uint64_t> terms;
  for (const auto& one : hosts_) terms.insert(std::max(one.second.term, me.term));
  for (const auto term : terms) {
    if (term > me.term + UINT32_MAX ||
        !backed([term](const auto& voter) { return !voter.has_root && voter.term <= term; }))
      continue;
    standing_ = me.term = (term / all.size() + 1) * all.size() + place;  // no two share a term
    waiting_since_ = now;
    return;
  }
}

/// A leader confirms a state once every candidate that it reaches could continue from it.
void root_election::confirm() {
  auto& me = self();
  auto state = me.leads ? me.held : hosts_.at(root_).confirmed;
  for (const auto other : how_.candidates) {
    if (me.leads && hosts_.contains(other) && !lagging_.contains(other))
      state = std::min(state, hosts_.at(other).held);
  }
  if (state.term == me.term && (!me.leads || state > me.confirmed)) me.confirmed = state;
}

void root_election::step(messages::time_point now, bool may_stand) {
  auto& me = self();
  if (!me.recovered) recover(now);
  if (me.has_root || me.leads || !may_stand) waiting_since_ = now;
  const auto supported = [&] {
    return count_voters([&](const auto& voter) { return voter.term <= me.term; }) >= majority();
  };
  if (reaches_majority() && !supported()) me.leads = false;
  if (may_stand && me.recovered && !me.leads && !me.has_root && is_candidate(how_.here))
    campaign(now);
  const auto leader = hosts_.find(root_);
  me.has_root = me.leads
                    ? supported()
                    : leader != hosts_.end() && leader->second.leads && leader->second.has_root;
  if (follows()) confirm();
}

std::optional<std::uint64_t> root_election::agreed() const {
  const auto& me = own();
  if (!me.leads) return std::nullopt;
  std::set<root_position> states;
  for (const auto& one : hosts_) states.insert(one.second.confirmed);
  std::optional<std::uint64_t> round;
  for (const auto state : states) {
    if (state.term != me.term || state > me.confirmed) continue;
    if (count_voters([&](const auto& voter) {
          return voter.term == me.term && voter.confirmed >= state;
        }) >= majority())
      round = state.round;
  }
  return round;
}

}  // namespace starling::actors
