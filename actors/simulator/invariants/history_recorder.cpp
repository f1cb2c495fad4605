#include "actors/simulator/invariants/history_recorder.hpp"

#include <algorithm>
#include <span>
#include <stdexcept>
#include <string_view>
#include <utility>

#include "actors/core/identity/run_identity.hpp"
#include "aggregation/catalogue/rules.hpp"
#include "messages/types/content_hash.hpp"

namespace starling::actors {

namespace {

/// How the text of an injected crash ends, here and for `faults.crashes`.
constexpr std::string_view injected_crash_note = "as its faults ask";

bool is_heartbeat(const messages::letter& message) {
  return std::holds_alternative<messages::heartbeat>(message.what);
}

void add_to_trace(messages::content_hash& hash, const messages::letter& message) {
  hash.add(message.from.value);
  hash.add(message.to.value);
  hash.add(message.what.index());
}

class watched_strategy final : public optimizers::strategy {
 public:
  watched_strategy(std::unique_ptr<optimizers::strategy> inner, messages::node_id id,
                   run_history& history, bool keeps_updates, std::size_t host)
      : inner_(std::move(inner)),
        id_(id),
        history_(&history),
        keeps_updates_(keeps_updates),
        host_(host) {}

  optimizers::proposal propose(messages::round_number round) override {
    const auto base = inner_->parameters();
    auto proposed = inner_->propose(round);
    round_ = round;
    is_noted_ = false;
    // With overlap, an update carries the work that was done since the last one. A private learner
    // counts examples whether it may use them or not.
    const auto examples = inner_->worked();
    const bool has_used_examples =
        std::exchange(examples_, examples) != examples && !history_->options.privacy.enabled();
    if (has_used_examples || proposed.parameters != base) note_work();
    if (!keeps_updates_) return proposed;
    // A peer without a sum sends the common model, so an update that equals it tells nothing.
    if (history_->graph->aggregators() == 0 && proposed.parameters == base) return proposed;
    history_->plain_updates.push_back({id_, round, proposed.parameters, proposed.samples});
    return proposed;
  }
  void adopt(const messages::combination& heard, messages::round_number round) override {
    inner_->adopt(heard, round);
  }
  void work_ahead() override {
    const auto before = inner_->worked();
    inner_->work_ahead();
    if (inner_->worked() != before) note_work();
  }
  [[nodiscard]] optimizers::evaluation evaluate() const override { return inner_->evaluate(); }
  [[nodiscard]] messages::tensor parameters() const override { return inner_->parameters(); }
  [[nodiscard]] messages::sample_count worked() const override { return inner_->worked(); }
  [[nodiscard]] std::size_t positions(std::span<double> points) const override {
    return inner_->positions(points);
  }
  bool exchange(optimizers::state& s) override { return inner_->exchange(s); }

 private:
  void note_work() {
    if (!std::exchange(is_noted_, true)) history_->work.push_back({host_, round_});
  }

  std::unique_ptr<optimizers::strategy> inner_;
  messages::node_id id_;
  run_history* history_;
  bool keeps_updates_;
  std::size_t host_;
  messages::round_number round_;     ///< Of the last proposal.
  messages::sample_count examples_;  ///< Until then.
  bool is_noted_ = false;
};

/// Whether the root's model shows the secure sums, with nothing applied but their mean.
bool model_is_mean_of_sums(const plan& run) {
  const auto& o = run.options;
  const auto& how = o.aggregation;
  const bool mean = aggregation::traits_of(how.rule).is_plain_mean && how.before.empty() &&
                    how.changes.empty() && how.weights.samples && !how.keeps_reputations();
  return run.buckets && run.graph->aggregators() == 1 && mean && !run.server && !run.validation &&
         !run.has_variate && !run.downlink && o.adversaries.count == 0 &&
         !o.secure_aggregation.range && !o.privacy.protects_members();
}

}  // namespace

void history_recorder::watch_strategies(plan& run) {
  const bool keeps_updates =
      model_is_mean_of_sums(run) || (run.buckets && run.graph->aggregators() == 0);
  if (!run.strategies || (!keeps_updates && !run.home)) return;
  run.strategies = [this, keeps_updates, host = run.home ? run.home->here() : 0,
                    make = std::move(run.strategies)](messages::node_id id) {
    return std::make_unique<watched_strategy>(make(id), id, history_, keeps_updates, host);
  };
}

history_recorder::history_recorder(const plan& run, std::vector<message_crash> crashes)
    : history_{run.options, run.graph, run.buckets},
      crashes_(std::move(crashes)),
      received_(run.graph->members()) {
  history_.one_model = has_one_model(run);
}

void history_recorder::on_receive(const messages::letter& message) {
  if (is_heartbeat(message)) return;
  if (message.to.value >= received_.size()) received_.resize(message.to.value + 1);
  const auto count = ++received_[message.to.value];
  const auto due = [&](const message_crash& c) {
    return c.node == message.to && c.message == count;
  };
  if (std::ranges::any_of(crashes_, due)) {
    throw std::runtime_error("the node crashes, " + std::string(injected_crash_note));
  }
  record(run_history::received{message});
}

void history_recorder::on_step(messages::node_id /*member*/, const effects& done,
                               messages::duration since_start) {
  now_ = since_start;
  if (++steps_ > steps_max || history_.events.size() > events_max) exhausted_ = true;
  for (const auto& report : done.reports) record(report);
  for (const auto& outgoing : done.letters) {
    if (!is_heartbeat(outgoing.what)) record(run_history::sent{outgoing.what});
  }
}

void history_recorder::on_crash(messages::node_id member, const std::exception& problem) {
  record(run_history::restarted{member});
  if (std::string_view(problem.what()).ends_with(injected_crash_note)) return;
  history_.exceptions.push_back("member " + std::to_string(member.value) + ": " + problem.what());
}

std::string trace_of(const run_history& history) {
  messages::content_hash hash;
  for (const auto& event : history.events) {
    if (std::holds_alternative<run_history::started>(event.what)) continue;
    hash.add(static_cast<std::uint64_t>(event.at.count()));
    hash.add(event.what.index());
    if (const auto* in = std::get_if<run_history::received>(&event.what)) {
      add_to_trace(hash, in->message);
    } else if (const auto* out = std::get_if<run_history::sent>(&event.what)) {
      add_to_trace(hash, out->message);
      const auto* update = std::get_if<messages::model_update>(&out->message.what);
      if (update != nullptr) hash.add(update->parameters.bytes());
    } else if (const auto* report = std::get_if<member_report>(&event.what)) {
      hash.add(report->member.value);
      hash.add(report->round.value);
      hash.add(report->accepted);
    }
  }
  for (const auto& result : history.results) hash.add(result.model.bytes());
  return hash.hex();
}

}  // namespace starling::actors
