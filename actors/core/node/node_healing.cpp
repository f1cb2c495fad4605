// A node's part in docs/protocols/healing.md: substitutes for lost neighbours, and the state for a
// node that has none or an old one.

#include <algorithm>

#include "actors/core/healing/substitutes.hpp"
#include "actors/core/node/node.hpp"
#include "messages/assertion.hpp"

namespace starling::actors {

using messages::node_id;
using messages::round_number;
using messages::time_point;

/// Those that are ahead, or have sent before this host was connected, must be asked too.
void node::ask_substitutes(effects& out) {
  auto missing = substitutes_of(*plan_, id_, number_);
  if (number_ == recovery_->fetched_in || repeats()) {
    for (const auto peer : round_.missing()) {
      if (std::ranges::count(missing, peer) == 0) missing.push_back(peer);
    }
  }
  for (const auto peer : missing) {
    if (peer != id_ && !plan_->gone(peer)) request_update(peer, out);
  }
}

/// Others may still be in the round that this node has a state of, but no update. They get its
/// model.
void node::stand_in_for_closed_round() {
  if (mine_.round >= number_ || asynchronous()) return;
  if (plan_->best_wins()) mine_.score = strategy_->evaluate().loss;  // the others check that claim
  mine_ = {
      number_, number_, {}, mine_.score, plan_->fragments().of(strategy_->parameters(), number_)};
  telling_ = telling::told;
}

void node::serve_subscribers(effects& out) {
  if (recovery_->subscribers.empty()) return;
  std::vector<node_id> targets;
  plan_->graph->targets(id_, number_, targets);
  std::erase_if(recovery_->subscribers, [&](const auto& entry) {
    const auto& [peer, wanted] = entry;
    if (wanted > number_) return false;
    if (!std::ranges::binary_search(targets, peer)) send(peer, mine_, out);
    return true;
  });
}

bool node::hear_about_state(const messages::letter& what, time_point now, effects& out) {
  if (!fetches()) return false;
  if (const auto* request = std::get_if<messages::model_request>(&what.what)) {
    const bool is_between =
        state_ == state::ready || state_ == state::finished || state_ == state::listening;
    const round_number closed{is_between || number_.value == 0 ? number_.value : number_.value - 1};
    const bool has_it = closed >= request->round && state_ != state::away;
    send(what.from,
         messages::model_snapshot{
             closed, has_it ? jury_->shared_state(strategy_->parameters()) : messages::tensor()},
         out);
    return true;
  }
  const auto* answer = std::get_if<messages::model_snapshot>(&what.what);
  // Whoever has been asked may answer after enough others have.
  if (answer == nullptr || (!recovery_->fetch && recovery_->fetched_in.value == 0)) return false;
  if (!recovery_->fetch) return true;
  recovery_->fetch->hear(what.from, *answer);
  progress(now, out);
  return true;
}

void node::begin_fetch(round_number first, time_point now) {
  recovery_->fetch.emplace(
      fetch_options_of(*plan_, first, jury_->shared_state(strategy_->parameters())), now);
  recovery_->fetched_in = {std::max<std::uint64_t>(number_.value, 1)};
}

bool node::continue_fetch(time_point now, effects& out) {
  auto& fetch = recovery_->fetch;
  if (state_ == state::ready) return false;
  const bool listens = state_ == state::listening;
  if (listens) static_cast<void>(has_listened(now));
  STARLING_ASSERT(fetch.has_value(), "a fetch continues that has not begun");
  for (const auto peer : fetch->step(surroundings_of(*plan_, id_), now))
    send(peer, messages::model_request{fetch->first(), {}}, out);
  if (!fetch->done()) return listens;
  const auto found = fetch->state();
  if (!found) recovery_->repeats_until = std::max(recovery_->repeats_until, fetch->furthest());
  fetch.reset();
  if (found && (listens || found->round >= number_)) {
    adopt_state(*found, now, out);
  } else if (listens) {
    stand_in_for_closed_round();
    recovery_->fetched_in = {number_.value + 1};
    begin(recovery_->fetched_in, now, out);
  } else {
    if (repeats() && state_ == state::collecting) ask_substitutes(out);
    return false;
  }
  progress(now, out);
  return true;
}

/// The others are in the middle of the next round, so unless they wait for it anyway, this node
/// only tells them the model that it has. It closes that round with them, and trains from then on.
void node::adopt_state(const messages::model_snapshot& state, time_point now, effects& out) {
  messages::combination whole;
  whole.parameters = jury_->adopt_shared_state(state.model);
  if (whole.parameters.empty()) {  // more than f nodes have lied
    if (state_ == state::listening) begin({number_.value + 1}, now, out);
    return;
  }
  if (shards_) shards_->aggregator().mark_outdated();
  strategy_->adopt(whole, state.round);
  number_ = adopted_ = state.round;
  recovery_->repeats_until = {};
  recovery_->fetched_in = {number_.value + 1};
  if (number_.value == plan_->last_round()) report_closed(out);
  stand_in_for_closed_round();
  if (!asynchronous() && !plan_->lies(id_) && !is_needed_by_others(*plan_)) {
    pace_ = pace::behind;
    waits_left_ = 3;
    if (plan_->options.rounds.quorum >= 1) recovery_->works_from = {number_.value + 2};
  }
  begin(recovery_->fetched_in, now, out);
}

bool node::may_skip_to(round_number r, time_point now, effects& out) {
  if (!fetches() || r.value <= number_.value + 1) return true;
  const auto how = fetch_options_of(*plan_, r, {});
  const auto needed = std::max(2 * how.liars + 1, jury_->contributions_min(r, expected(r).size()));
  const auto senders = expected(r);
  const auto here = std::ranges::count_if(early_.all(), [&](const auto& one) {
    return one.update.round == r && std::ranges::binary_search(senders, one.from) &&
           one.update.parameters.size() == strategy_->parameters().size() &&
           one.update.parameters.all_finite();
  });
  // Updates say nothing of the server's moments.
  if (!plan_->server && std::cmp_greater_equal(here, needed)) return true;
  if (!recovery_->fetch && recovery_->tried_in != number_) {
    recovery_->tried_in = number_;
    begin_fetch(number_, now);
    out.again = true;
  }
  return false;
}

bool node::is_being_caught_up_with(std::span<const node_id> missing) {
  if (!heals()) return false;
  bool any = false;
  for (const auto peer : missing) {
    const auto furthest = alive_.furthest_of(peer);
    if (!furthest || *furthest >= number_ || *furthest <= recovery_->laggards[peer]) continue;
    recovery_->laggards[peer] = *furthest;
    any = true;
  }
  return any;
}

/// With sparse links only its neighbours hear that a node is working, and others wait for those.
/// The rounds fall along such a line, so it has an end. A node that is away waits for the others.
bool node::waits_for_distant_work(std::span<const node_id> missing, time_point now) const {
  if (!heals() || !plan_->home->is_sparse() || !plan_->work) return false;
  if (now - round_.opened() >= plan_->options.rounds.work_max) return false;
  bool is_any_behind = false;
  for (const auto peer : missing) {
    const auto furthest = alive_.furthest_of(peer);
    if (!furthest || plan_->roster().away(peer, *furthest)) continue;
    if (*furthest >= number_) return false;
    is_any_behind = true;
  }
  return is_any_behind;
}

}  // namespace starling::actors
