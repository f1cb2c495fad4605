#include "actors/core/healing/state_fetch.hpp"

#include <algorithm>

#include "actors/core/external/work_tracker.hpp"
#include "actors/core/healing/substitutes.hpp"
#include "aggregation/robust/coordinate_wise/trimmed_mean.hpp"

namespace starling::actors {
namespace {

using messages::node_id;

constexpr unsigned attempts_max = 4;

bool is_alike(const messages::tensor& a, const messages::tensor& b) {
  return a.size() == b.size() && a.precision() == b.precision();
}

}  // namespace

void state_fetch::hear(node_id from, const messages::model_snapshot& answer) {
  const auto asked = requests_.find(from);
  if (done_ || asked == requests_.end()) return;
  asked->second.is_open = false;
  const bool fits =
      !answer.model.empty() && (how_.like.empty() || is_alike(answer.model, how_.like));
  if (!fits || answer.round < how_.first || answer.round > how_.last || !answer.model.all_finite())
    return;
  offers_.insert_or_assign(from, answer);
  decide(how_.wanted);
}

void state_fetch::decide(std::size_t count) {
  for (const auto& entry : offers_) {
    const auto& offer = entry.second;
    std::vector<messages::contribution> models;
    std::vector<messages::round_number> rounds;
    std::size_t equal = 0;
    for (const auto& [sender, other] : offers_) {
      if (!is_alike(other.model, offer.model)) continue;
      models.push_back({sender, other.model, {1}, 1});
      rounds.push_back(other.round);
      if (other.round == offer.round && other.model == offer.model) ++equal;
    }
    if (equal > std::max(how_.liars, (count - 1) / 2)) {
      state_ = offer;
    } else if (models.size() >= count) {
      std::ranges::sort(rounds);
      const auto middle = (models.size() - 1) / 2;
      auto median = aggregation::trimmed_mean().combine(models, middle);
      if (median) state_ = {rounds[middle], std::move(median->parameters)};
    }
    done_ = state_.has_value();
    if (done_) return;
  }
}

std::vector<node_id> state_fetch::step(const surroundings& known, messages::time_point now) {
  std::vector<node_id> to_ask;
  if (done_) return to_ask;
  due_ = now + how_.patience / 4;
  const bool is_settled = now - began_ >= how_.patience;
  std::size_t open = 0;
  std::size_t promising = 0;
  std::vector<node_id> unasked;
  for (const auto holder : known.holders) {
    const auto found = requests_.find(holder);
    if (found == requests_.end()) unasked.push_back(holder);
    if (found == requests_.end() || !found->second.is_open) continue;
    auto& one = found->second;
    const bool is_busy = known.is_busy && known.is_busy(holder);
    if (!is_busy && now - one.sent >= how_.patience) {
      one.sent = now;
      one.is_open = ++one.attempts < attempts_max || known.held;
      if (one.is_open) to_ask.push_back(holder);
    }
    if (one.is_open) ++open;
    if (one.is_open && (is_busy || (one.attempts == 0 && now - one.sent < how_.patience / 4)))
      ++promising;
  }
  // A liar may claim to be busy for hours, so f more are asked after a while.
  const auto missing = std::max(how_.wanted, offers_.size() + 1) - offers_.size();
  for (const auto holder : unasked) {
    if (promising >= missing + (is_settled ? how_.liars : 0)) return to_ask;
    requests_[holder] = {now};
    to_ask.push_back(holder);
    ++promising;
    ++open;
  }
  if (open > 0 || known.held || (known.any_gone && !offers_.empty() && !is_settled)) return to_ask;
  decide(std::max(2 * how_.liars + 1, offers_.size()));
  done_ = true;
  return to_ask;
}

messages::round_number state_fetch::furthest() const {
  messages::round_number latest;
  for (const auto& entry : offers_) latest = std::max(latest, entry.second.round);
  return latest;
}

state_fetch::options fetch_options_of(const plan& run, messages::round_number first,
                                      messages::tensor own) {
  const auto& sizes = run.live.terms.heard;
  const auto senders =
      run.graph->aggregators() > 0 || sizes.empty() ? run.graph->nodes() : *sizes.rbegin();
  const auto rule = run.live.rules->at(first);
  const auto liars = rule->defends ? rule->byzantine(senders) : 0;
  const auto deadline = run.options.rounds.deadline;
  // A defence without a stated f gets the median of three, where there are as many.
  return {.first = first,
          .last = {run.last_round()},
          .liars = liars,
          .wanted = rule->defends ? 2 * std::max<std::size_t>(liars, 1) + 1 : 1,
          .like = std::move(own),
          .patience = deadline.count() > 0 ? deadline : round_options{}.deadline};
}

state_fetch::surroundings surroundings_of(const plan& run, node_id self) {
  return {.holders = state_holders(run, self),
          .any_gone = run.presence->any_gone(),
          .held = run.presence->held(),
          .is_busy = [&run](node_id peer) { return is_working(run, peer); }};
}

/// The ledger of member-level privacy is the root's, and a model must not outlive its charges.
/// Backup roots lose their state with a new list of hosts, and then only the nodes have it.
bool root_fetches_model(const plan& run) {
  return run.heals() && run.options.hosts.needs_majority() &&
         !run.options.privacy.protects_members() && !run.best_wins() &&
         (!run.has_variate || run.has_backup_roots());
}

}  // namespace starling::actors
