#include "actors/privacy/private_training.hpp"

#include <algorithm>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "actors/core/external/external_members_driver.hpp"
#include "actors/core/plan/bucket_layout.hpp"
#include "actors/core/round/resting.hpp"
#include "actors/privacy/member_noise.hpp"
#include "actors/privacy/privacy_account_driver.hpp"
#include "optimizers/core/federated/wrapping_strategy.hpp"
#include "optimizers/privacy/ledger/ledger_text.hpp"
#include "optimizers/privacy/training/private_learner.hpp"
#include "optimizers/privacy/training/private_steps.hpp"

namespace starling::actors {

namespace {

/// A learner that answers with the unchanged model once its budget is spent. That uses no data,
/// and lets the round close. The round does not count for its site.
class budgeted_learner final : public optimizers::wrapping_strategy<> {
 public:
  /// `charge` is asked before each round; empty: the inner learner withholds what is not covered.
  /// `steps`: those of a client, which also withholds its update when it fails.
  /// `rows`: the public count, which weighs its updates.
  budgeted_learner(std::unique_ptr<optimizers::strategy> inner, std::function<bool()> charge,
                   messages::sample_count rows = {},
                   std::shared_ptr<const optimizers::private_steps> steps = nullptr)
      : wrapping_strategy(std::move(inner)),
        charge_(std::move(charge)),
        rows_(rows),
        steps_(std::move(steps)) {}

  optimizers::proposal propose(messages::round_number round) override {
    if (charge_ && !charge_()) return unchanged();
    auto proposed = inner_->propose(round);
    if (!charge_)
      return proposed.withheld && (!steps_ || steps_->exhausted()) ? unchanged() : proposed;
    proposed.samples = {1};
    proposed.score = 0;
    return proposed;
  }

 private:
  [[nodiscard]] optimizers::proposal unchanged() const {
    return {parameters(), parameters(), rows_, resting_score};
  }

  std::function<bool()> charge_;
  messages::sample_count rows_;
  std::shared_ptr<const optimizers::private_steps> steps_;
};

/// A bound on the noisy counts, for checks that must not fail once the run has begun.
std::uint64_t largest_row_count(const prepared& out) {
  const double margin = 10 * out.run.privacy->planned().row_count.noise;
  return std::ranges::max(out.shares) + static_cast<std::uint64_t>(margin);
}

void require_accepted(const std::optional<optimizers::private_rejection>& rejection) {
  if (rejection) throw invalid_swarm(rejection->key, rejection->reason);
}

optimizers::private_options options_of_node(optimizers::private_options own,
                                            const std::shared_ptr<privacy_account>& account,
                                            messages::node_id node, std::uint64_t rows) {
  own.samples = {account->public_rows(node, rows)};
  const auto key = account->key_for(node);
  std::ranges::copy(key.bytes(), own.key.begin());
  own.charge = [account, node](std::size_t steps) { return account->charge(node, steps); };
  return own;
}

/// From the notes of the checkpoint, or else of the starting model.
earlier_privacy privacy_before(const plan& run, const plug_ins& own) {
  auto notes = own.resumed ? own.resumed->notes
                           : own.start_notes.value_or(std::map<std::string, std::string>());
  const auto read = [&](const char* name) {
    std::ranges::replace(notes[name], ';', '\n');  // a model's metadata has single lines
    auto ledger = optimizers::ledger_from_text(notes[name]);
    if (ledger) return *std::move(ledger);
    throw invalid_swarm(own.resumed ? "--resume" : "--start-from",
                        std::string("its ") + name + " cannot be read: " + ledger.error());
  };
  earlier_privacy earlier;
  bool start_known = own.resumed || !own.start_notes;
  if (notes.contains("privacy_history")) {
    auto history = read("privacy_history");
    start_known =
        (history.unit == optimizers::ledger_unit::member) == run.options.privacy.protects_members();
    if (start_known) earlier.inherited = std::move(history.entries);
  }
  earlier.omits_start = !start_known || notes.contains("privacy_omits_start");
  if (own.resumed && notes.contains("privacy_spent"))
    earlier.resumed = read("privacy_spent").entries;
  // A checkpoint of an earlier release keeps the noise that was planned for all rounds.
  if (!own.resumed || earlier.resumed)
    earlier.rounds_per_node = busiest_node_rounds(run.options, run.groups.get());
  return earlier;
}

}  // namespace

void open_privacy_account(plan& run, const plug_ins& own) {
  run.privacy = std::make_shared<privacy_account>(
      run.options, own.ledger ? own.ledger : open_ledger_store(run.options.privacy.ledger),
      own.resumed ? own.resumed->round.value : 0, privacy_before(run, own));
}

learner_factory with_row_privacy(prepared& out, const optimizers::model& learned,
                                 const strategy::gradient& how, learner_factory learner) {
  auto& run = out.run;
  const auto& options = run.options.privacy;
  const optimizers::private_options common{
      .clip = options.clip,
      .noise_multiplier = run.privacy->planned().round.noise,
      .sample_rate = options.sample_rate,
      .samples = {options.rows > 0 ? options.rows : largest_row_count(out)},
      .variance_share = noise_variance_share(run.options)};
  require_accepted(optimizers::check_private_training(learned, how, common));
  const bool shared = options.shared_noise;
  if (shared) {
    require_accepted(optimizers::check_shared_noise(run.options.strategy));
    run.shared_noise_unit = [how, common](messages::round_number round) {
      return optimizers::shared_noise_unit(how, common, round);
    };
  }
  const bool waits_for_none =
      run.options.rounds.mode == round_mode::asynchronous && run.privacy->outlasts_budget();
  return [account = run.privacy, common, how, shared, waits_for_none, learner = std::move(learner)](
             optimizers::learning_task task,
             const optimizers::learner_options& o) -> std::unique_ptr<optimizers::strategy> {
    auto own = options_of_node(common, account, o.node, task.examples.size());
    const auto rows = own.samples;
    auto made = optimizers::make_private_learner(learner, how, std::move(task), o, std::move(own));
    // An update without its share of the noise would weaken its bucket's, so it stays withheld.
    // An asynchronous star leaves the remaining rounds to the nodes that have budget left.
    if (shared || waits_for_none) return made;
    return std::make_unique<budgeted_learner>(std::move(made), nullptr, rows);
  };
}

void add_client_privacy(plan& run, std::size_t dimension) {
  const auto planned = run.privacy->planned().round;
  const optimizers::private_options common{.clip = run.options.privacy.clip,
                                           .noise_multiplier = planned.noise,
                                           .sample_rate = planned.sample_rate};
  if (const auto grid = optimizers::private_noise_grid(common, dimension); !grid)
    throw invalid_swarm("privacy.noise_multiplier", grid.error());
  const bool waits_for_none =
      run.options.rounds.mode == round_mode::asynchronous && run.privacy->outlasts_budget();
  run.strategies = [=, account = run.privacy, clients = run.external,
                    make = std::move(run.strategies)](
                       messages::node_id node) -> std::unique_ptr<optimizers::strategy> {
    auto made = make(node);
    auto& client = clients->client_of(node);
    auto own = options_of_node(common, account, node, client.rows());
    require_accepted(optimizers::check_private_numbers(own));
    const auto steps =
        std::make_shared<optimizers::private_steps>(std::move(own), planned.steps, dimension);
    client.train_privately(steps);
    made = optimizers::with_public_figures(std::move(made), steps);
    if (waits_for_none) return made;
    return std::make_unique<budgeted_learner>(std::move(made), nullptr, steps->options().samples,
                                              steps);
  };
}

void add_member_privacy(plan& run) {
  const auto& o = run.options;
  if (run.initial.empty()) {
    throw invalid_swarm("privacy.unit",
                        "member-level privacy clips changes of a common first model, and these "
                        "nodes have none: give them initial parameters");
  }
  const auto account = run.privacy;
  const messages::node_id root{static_cast<std::uint32_t>(run.graph->members() - 1)};
  const auto contributors = static_cast<double>(o.nodes - run.roster().observers());
  const member_noise::options how{
      .noise_multiplier = account->planned().round.noise,
      .clip = o.privacy.clip,
      .quantile = run.buckets ? 0 : o.privacy.clip_quantile,
      .members = std::max(1.0, contributors * o.rounds.sample),
      .begin_step = [account, root](std::uint64_t round) -> std::optional<messages::stream_key> {
        if (!account->charge(root, 1)) return std::nullopt;
        return account->key_for(root, round);
      },
      .bucket_size = run.buckets ? bucket_terms_of(o).size : 0};
  run.live.rules = std::make_shared<rule_schedule>(
      rule_in_force{"private mean", [how] { return std::make_unique<member_noise>(how); },
                    [](std::size_t) { return std::size_t{0}; }});
  run.live.terms.fixed_by = "privacy.unit";
  run.strategies = [account, make = std::move(run.strategies)](messages::node_id node) {
    return std::make_unique<budgeted_learner>(make(node),
                                              [account, node] { return account->charge(node, 1); });
  };
  if (!run.buckets) return;
  const auto sums = member_noise(how).sums();
  run.shared_noise_unit = [sums](messages::round_number) { return sums.unit(); };
  run.strategies = [sums, make = std::move(run.strategies)](messages::node_id node) {
    return with_clipped_words(make(node), sums);
  };
}

void complete_private_result(privacy_account& account, run_result& result) {
  if (!result.privacy) result.privacy = account.summary();  // hosts have agreed on theirs
  if (result.stopped_by != stop_reason::interrupted && result.stopped_by != stop_reason::hosts_gone)
    account.end_run();
  const auto refusal = account.refusal();
  if (refusal && refusal->cause != optimizers::ledger_error::kind::over_budget) {
    result.stopped_by = stop_reason::node_failed;
    result.detail = "the privacy ledger cannot be written: " + refusal->message;
    return;
  }
  // Hosts with an agreed model report the ending that they have signed.
  if (result.agreed && result.swarm_model && result.stopped_by != stop_reason::privacy_budget)
    return;
  const bool at_last_round = account.ends_early() && result.stopped_by == stop_reason::rounds_done;
  const bool explains = result.succeeded() || result.stopped_by == stop_reason::quorum_lost;
  if (!at_last_round && (!refusal || !explains)) return;
  result.stopped_by = stop_reason::privacy_budget;
  result.detail = refusal && account.outlasts_budget()
                      ? "nodes here have rested since their privacy budget was spent"
                      : "another round would exceed the privacy budget";
}

}  // namespace starling::actors
