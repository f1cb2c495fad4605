#include "actors/core/jury/jury.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "actors/core/checkpoint/archive.hpp"
#include "actors/core/jury/loss_trial.hpp"
#include "actors/core/jury/running_statistics.hpp"
#include "actors/core/plan/update_tally.hpp"
#include "actors/core/reports/run_result.hpp"
#include "actors/core/round/resting.hpp"
#include "aggregation/robust/claim_bounds.hpp"
#include "aggregation/robust/coordinate_wise/median.hpp"
#include "messages/types/random.hpp"
#include "optimizers/state.hpp"

namespace starling::actors {

using messages::round_number;

namespace {

/// How many values are looked at to find out who counts: some 15 µs of work.
constexpr std::size_t values_looked_at = 1024;
constexpr std::size_t coordinates_min = 16;

/// Who was heard and not shown to the rule has not counted. Both ascend by sender.
std::vector<counted_proposal> counted_of(std::span<const messages::contribution> heard,
                                         std::span<const messages::contribution> shown,
                                         std::span<const double> shares, bool weighted) {
  double weights = 0;
  for (const auto& c : heard) weights += weighted ? c.weight : 0;
  std::vector<counted_proposal> out;
  out.reserve(heard.size());
  std::size_t next = 0;
  for (const auto& c : heard) {
    const bool seen = next < shown.size() && shown[next].sender == c.sender;
    out.push_back({c.sender, seen ? static_cast<float>(shares[next]) : 0.0F,
                   weights > 0 ? static_cast<float>(c.weight / weights) : 0.0F});
    if (seen) ++next;
  }
  return out;
}

/// A node that is idle, observes or has restarted has no update of its own to compare others with.
/// Where the rule assumes an honest majority, the median is safe in its place.
bool needs_median(const plan& run, const aggregation::rule& rule,
                  const messages::result<messages::combination, aggregation::rule_error>& tried) {
  return !tried && tried.error() == aggregation::rule_error::nobody_trusted &&
         !run.options.aggregation.trusted && rule.traits().needs_byzantine;
}

/// What is wrong with the result of a rule, which may be the user's; empty: nothing.
std::string fault_of(const messages::tensor& combined,
                     std::span<const messages::contribution> heard) {
  const auto size = heard.front().parameters.size();
  if (combined.size() != size)
    return std::to_string(combined.size()) + " numbers for updates of " + std::to_string(size);
  return combined.all_finite() ? "" : "numbers that are not finite";
}

}  // namespace

void note_server_state(run_counters& counters, std::uint64_t bytes) {
  auto& most = counters.server_state_bytes;
  for (auto seen = most.load(std::memory_order_relaxed); seen < bytes;) {
    if (most.compare_exchange_weak(seen, bytes)) return;
  }
}

jury::jury(messages::node_id self, std::shared_ptr<const plan> shared)
    : self_(self), plan_(std::move(shared)), suspicion_(suspicion::make(self, *plan_)) {
  if (plan_->server) moments_.resize(plan_->fragments().count);
  const auto& how = plan_->options.aggregation.verify;
  if (!plan_->best_wins() || (!how.best && how.share <= 0)) return;
  if (plan_->options.adversaries.count > 0) {
    claims_ = std::make_unique<claims>(plan_->objective, how);
  } else if (plan_->home) {  // an aggregator here has verified what it passes on
    claims_ = std::make_unique<claims>(plan_->objective, how, [home = plan_->home](auto sender) {
      return home->lives_here(sender);
    });
  }
}

aggregation::rule& jury::rule_of(round_number round) {
  if (rule_ && plan_->live.rules->constant()) return *rule_;
  auto now = plan_->live.rules->at(round);
  if (now != in_force_) {
    in_force_ = std::move(now);
    rule_ = in_force_->make();
  }
  return *rule_;
}

void jury::note(std::span<const refused_proposal> refused, const round& closing) {
  if (const auto& tally = plan_->counters->updates) {
    auto answered = closing.spoilers();
    for (const auto& one : closing.contributions()) answered.push_back(one.sender);
    const bool waits = plan_->options.rounds.mode != round_mode::asynchronous;
    tally->count_round(closing.number(), answered,
                       waits ? closing.missing() : std::vector<messages::node_id>());
  }
  if (const auto boards = plan_->options.radio.agents.size(); boards > 0) {
    stand_ins_ = static_cast<std::uint32_t>(std::ranges::count_if(
        closing.contributions(),
        [boards](const auto& one) { return one.sender.value < boards && one.samples.value == 0; }));
  }
  if (plan_->agreement && plan_->home) {
    const auto rounds = closing.rounds_of_updates();
    auto of = rounds.begin();
    for (const auto& one : closing.contributions()) {
      senders_.edit().push_back(one.sender);
      // An update that stands in for an earlier one counts in its own round.
      const bool stands_in =
          *of > closing.number() && plan_->options.rounds.mode != round_mode::asynchronous;
      const bool counts = is_trained(plan_->options, one.samples, one.score) && !stands_in;
      trained_in_.edit().push_back(counts ? *of : round_number{});
      ++of;
    }
  }
  if (auto silent = spared(closing); !silent.empty() || !spared_.empty())
    spared_.edit() = std::move(silent);
  if (!passed_over_.empty()) {
    for (const auto& one : closing.contributions()) std::erase(passed_over_.edit(), one.sender);
  }
  if (!suspicion_) return;
  // An asynchronous round waits for nobody.
  const bool waits = plan_->options.rounds.mode != round_mode::asynchronous;
  suspicion_->note(refused, waits ? closing.missing() : std::vector<messages::node_id>());
}

std::size_t jury::byzantine_for(round_number round, std::size_t heard) {
  const auto& rule = rule_of(round);
  const auto f = byzantine_among(*in_force_, rule, plan_->live.terms, heard);
  if (heard > 0 && in_force_->defends &&
      f < in_force_->byzantine(plan_->graph->nodes() - plan_->roster().observers())) {
    plan_->counters->defence_weakened.store(true, std::memory_order_relaxed);
  }
  return f;
}

jury::verdict jury::decide(std::span<const messages::contribution> heard, round_number round,
                           const messages::tensor& origin, std::size_t spoilt) {
  return decide_with(heard, byzantine_for(round, heard.size() + spoilt), spoilt, round, origin);
}

jury::verdict jury::decide_early(std::span<const messages::contribution> heard, std::size_t n,
                                 round_number round, const messages::tensor& origin,
                                 std::size_t spoilt) {
  return decide_with(heard, byzantine_for(round, n), spoilt, round, origin);
}

jury::verdict jury::decide_with(std::span<const messages::contribution> heard, std::size_t asked,
                                std::size_t spoilt, round_number round,
                                const messages::tensor& origin) {
  const auto byzantine = asked - std::min(asked, spoilt);
  aggregation::round_context context;
  context.byzantine = byzantine;
  context.origin = plan_->fragments().of(origin, round);
  context.trusted = plan_->options.aggregation.trusted.value_or(self_);
  // The nodes of a mesh draw alike, so that the same updates give the same model.
  const bool common = plan_->graph->kind() == "mesh" && !plan_->best_wins();
  context.seed =
      messages::substream(plan_->options.seed, "jury", common ? 0 : self_.value, round.value);
  context.threads = plan_->workers.get();
  context.changes_marked = plan_->marks_changes;
  context.revised = plan_->revised_rules;
  aggregation::account counted;
  if (plan_->graph->nodes() <= counted_nodes_max && !heard.empty()) {
    counted.sampled = std::max(values_looked_at / heard.size(), coordinates_min);
    context.counted = &counted;
  }
  verdict out;
  std::vector<messages::contribution> believed;
  std::vector<messages::contribution> bounded;
  if (in_force_->defends && !plan_->buckets && !plan_->best_wins()) {
    bounded.assign(heard.begin(), heard.end());
    aggregation::bound_claims(bounded, asked > 0 ? byzantine : heard.size(),
                              plan_->options.aggregation.weights.samples);
    heard = bounded;
  }
  const auto all = heard;
  if (claims_) {
    believed.assign(heard.begin(), heard.end());
    const auto before = claims_->evaluations();
    out.refused = claims_->sift(believed, self_, context.seed);
    plan_->counters->claims_checked.fetch_add(claims_->evaluations() - before,
                                              std::memory_order_relaxed);
    heard = believed;
  }
  suspicion::admitted in;
  if (suspicion_) {
    in = suspicion_->admit(heard, byzantine, rule_->contributions_min(byzantine), out.refused,
                           !plan_->options.aggregation.trusted && rule_->needs_trusted());
    context.byzantine = in.byzantine;
  }
  if (suspicion_) heard = in.heard;
  if (plan_->validation) {
    believed = {heard.begin(), heard.end()};
    try_by_loss(believed, origin, round, context, out);
    heard = believed;
  }
  note_stale(heard, out.refused);
  const auto& statistics = plan_->running_statistics;
  auto combined = !statistics.empty() && compares_directions(*rule_)
                      ? combine_without_statistics(*rule_, heard, context, statistics,
                                                   plan_->fragments().begin(round))
                      : rule_->combine(heard, context);
  if (needs_median(*plan_, *rule_, combined)) {
    combined = aggregation::median().combine(heard, context);
  }
  if (const auto why = combined ? fault_of(combined->parameters, heard) : ""; !why.empty()) {
    out.failure = "the rule " + in_force_->name + " has returned " + why;
  } else if (combined) {
    for (const auto& j : combined->judgements) {
      out.refused.push_back({j.peer, j.why, j.measured, j.limit});
    }
    if (!counted.shares.empty()) {
      out.counted = counted_of(all, heard, counted.shares, rule_->uses_weights());
      // An update that serves only as the reference has not been kept out.
      std::erase_if(out.counted, [&](const counted_proposal& c) {
        return c.share == 0 && c.peer == context.trusted && rule_->needs_trusted();
      });
    }
    out.combined = std::move(combined).value();
  } else {
    out.failure = failure(combined.error(), heard.size(), context.byzantine);
  }
  if (suspicion_) {
    suspicion_->examine(all, byzantine, out.refused);
    const auto liars = suspicion_->liars();
    if (asked > 0 && liars > asked) out.held_for_liars = liars;
  }
  return out;
}

/// All members draw the same examples: those who have heard the same go on with the same.
void jury::try_by_loss(std::vector<messages::contribution>& heard, const messages::tensor& model,
                       round_number round, const aggregation::round_context& context,
                       verdict& out) const {
  auto how = plan_->options.aggregation.by_loss;
  const auto needed = std::min(heard.size(), rule_->contributions_min(context.byzantine));
  how.drop = std::min(how.drop, heard.size() - needed);
  const auto judge =
      plan_->validation(messages::substream(plan_->options.seed, "validation", round.value));
  const auto of_fragment = [&](const messages::tensor& tried) {
    return judge(plan_->model_in(plan_->fragments().with(model, tried, round)));
  };
  const auto dropped = drop_by_loss(heard, context.origin, of_fragment, how);
  out.refused.insert(out.refused.end(), dropped.begin(), dropped.end());
}

messages::tensor jury::next_model(const messages::tensor& present, messages::tensor combined,
                                  round_number round, double weight) {
  const auto parts = plan_->fragments();
  static const auto mixing = optimizers::make_server_step(server::plain{});
  const bool mixes = plan_->options.rounds.mode == round_mode::asynchronous &&
                     plan_->graph->aggregators() > 0 && !plan_->best_wins();
  if ((plan_->server || mixes) && !present.empty()) {
    optimizers::server_memory none;
    auto& memory = plan_->server ? moments_[parts.index(round)] : none;
    const auto& step = plan_->server ? *plan_->server : *mixing;
    ++memory.steps;
    combined = step.next({parts.of(present, round), std::move(combined), weight, round}, memory);
    std::uint64_t bytes = 0;
    for (const auto& one : moments_)
      bytes += (one.first.size() + one.second.size()) * sizeof(float);
    note_server_state(*plan_->counters, bytes);
  }
  return parts.with(present, combined, round);
}

optimizers::server_memory jury::take_moments(round_number round) {
  return std::exchange(moments_.at(plan_->fragments().index(round)), {});
}

/// An aggregator goes less far towards older proposals, also where the rule looks at no weights.
void jury::note_stale(std::span<const messages::contribution> believed,
                      std::vector<refused_proposal>& refused) const {
  const bool mixes = plan_->graph->aggregators() > 0 && !plan_->best_wins();
  if (!mixes && !rule_->uses_weights()) return;
  for (const auto& c : believed) {
    if (c.behind == 0) continue;
    refused.push_back({c.sender, messages::refusal::stale, static_cast<double>(c.behind), 0});
  }
}

std::string jury::failure(aggregation::rule_error why, std::size_t n, std::size_t f) const {
  using aggregation::rule_error;
  const std::string name(aggregation::to_string(why));
  if (n == 0) return name + ": no update is usable";
  if (why == rule_error::nobody_trusted) {
    const auto reference = plan_->options.aggregation.trusted.value_or(self_);
    return name + ": " + in_force_->name + " has no usable update of node " +
           std::to_string(reference.value) + " to compare with; see aggregation.trusted";
  }
  const bool illegal = why == rule_error::too_few_contributions || why == rule_error::too_costly;
  const auto sentence = illegal ? aggregation::refuse_illegal(*rule_, n, f) : std::nullopt;
  return name + ": " +
         sentence.value_or(in_force_->name + " rejected " + std::to_string(n) +
                           " updates with byzantine " + std::to_string(f));
}

std::vector<std::byte> jury::memory() {
  optimizers::state s;
  if (suspicion_) suspicion_->exchange(s);
  for (auto& one : moments_) one.exchange(s);
  auto carried =
      rule_ ? rule_->memory().value_or(std::vector<std::byte>()) : std::vector<std::byte>();
  s.exchange(carried);
  return s.written();
}

void jury::recall(const std::vector<std::byte>& memory, round_number last) {
  optimizers::state s(memory);
  if (suspicion_) suspicion_->exchange(s);
  for (auto& one : moments_) one.exchange(s);
  std::vector<std::byte> carried(s.left());
  s.exchange(carried);
  if (s.broken() || (!carried.empty() && !rule_of(last).recall(carried))) {
    throw std::runtime_error("the checkpoint belongs to another swarm");
  }
}

void jury::exchange(archive& a) {
  auto round = rule_round();
  auto remembered = a.reading() ? std::vector<std::byte>() : memory();
  a(round, remembered);
  if (a.reading() && !a.failed()) recall(remembered, round);
}

std::size_t jury::contributions_min(round_number round, std::size_t n) {
  const auto& rule = rule_of(round);
  return rule.contributions_min(in_force_->byzantine(n));
}

std::size_t jury::count_gone(round_number round, std::span<const messages::node_id> missing,
                             std::size_t answered) {
  const auto gone = std::ranges::count_if(missing, [&](auto one) { return plan_->gone(one); });
  const bool rule_needs_more = gone > 0 && gone < std::ssize(missing) && answered > 0 &&
                               answered < contributions_min(round, answered);
  return rule_needs_more ? 0 : static_cast<std::size_t>(gone);
}

bool jury::may_spare(round_number round) const {
  return plan_->options.rounds.spares_silent_senders() &&
         plan_->live.rules->at(round)->byzantine(plan_->graph->nodes()) > 0;
}

bool jury::can_spare(const round& open, std::span<const messages::node_id> silent) {
  // In a mesh with secure sums, a node's bucket mates answer for it.
  const bool masks = plan_->buckets && self_.value < plan_->graph->nodes();
  if (!plan_->options.rounds.spares_silent_senders() || masks) return false;
  const auto gone_among = [this](std::span<const messages::node_id> senders) {
    return static_cast<std::size_t>(
        std::ranges::count_if(senders, [this](auto one) { return plan_->gone(one); }));
  };
  const bool any_gone = plan_->presence && plan_->presence->any_gone();
  const auto senders = open.senders() - (any_gone ? gone_among(open.missing()) : 0);
  const auto& rule = rule_of(open.number());
  return silent.size() - gone_among(silent) <= silent_senders_max(*in_force_, rule, senders);
}

std::vector<messages::node_id> jury::spared(const round& open) {
  auto silent = open.silent();
  std::erase_if(silent, [this](auto one) { return plan_->gone(one); });
  if (!silent.empty() && !can_spare(open, silent)) silent.clear();
  return silent;
}

std::size_t jury::count_absent(const round& open) {
  const bool any_gone = plan_->presence && plan_->presence->any_gone();
  const auto gone = any_gone ? count_gone(open.number(), open.missing(), open.answered()) : 0;
  return gone + spared(open).size();
}

std::optional<messages::node_id> jury::required_sender(round_number round) {
  const auto trusted = plan_->options.aggregation.trusted;
  return trusted && !plan_->gone(*trusted) && rule_of(round).needs_trusted() ? trusted
                                                                             : std::nullopt;
}

bool jury::pass_over_missing(round& open) {
  const auto missing = open.missing();
  if (!can_spare(open, missing)) return false;
  passed_over_.edit().insert(passed_over_.view().end(), missing.begin(), missing.end());
  const auto missed_enough = [this](auto one) {
    return std::cmp_greater_equal(std::ranges::count(passed_over_.view(), one),
                                  plan_->options.rounds.deadlines_missed_max);
  };
  return std::ranges::all_of(missing, missed_enough) && spare_missing(open);
}

bool jury::spare_missing(round& open) {
  auto missing = open.missing();
  std::erase_if(missing, [this](auto one) { return plan_->gone(one); });
  const bool waits_for_others = missing != spared(open);
  if (!waits_for_others || !can_spare(open, missing)) return false;
  open.mark_silent(missing);
  return true;
}

}  // namespace starling::actors
