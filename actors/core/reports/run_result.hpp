#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/core/reports/audit_record.hpp"
#include "actors/core/reports/result_record.hpp"
#include "actors/core/reports/search_outcome.hpp"
#include "messages/types/refusal.hpp"
#include "messages/types/run_cause.hpp"
#include "messages/types/strong.hpp"
#include "messages/types/tensor.hpp"
#include "optimizers/core/metrics/held_out_figures.hpp"

namespace starling::optimizers {
struct fleet_replay;
}  // namespace starling::optimizers

namespace starling {

/// How often a proposal was not used, or counted for less; indexed by `messages::refusal`.
using refusal_counts = std::array<std::uint64_t, messages::refusal_kinds>;
/// Whether a proposal that came `late` or twice is what happened: rounds close on a quorum, and
/// what is missing is asked for again. Nobody has refused anything then.
constexpr bool is_unused(messages::refusal why) {
  return why == messages::refusal::late || why == messages::refusal::duplicate;
}
/// Nor is `stale` a refusal: that is how asynchronous rounds go, and such a proposal counts.
constexpr bool is_refusal(messages::refusal why) {
  return !is_unused(why) && why != messages::refusal::stale;
}
/// The update was used, but with less than its full weight.
constexpr bool is_down_weighting(messages::refusal why) {
  return why == messages::refusal::clipped || why == messages::refusal::discounted ||
         why == messages::refusal::stale;
}
/// The update was not used, for a fault of its own.
constexpr bool is_rejection(messages::refusal why) {
  return !is_unused(why) && !is_down_weighting(why) && why != messages::refusal::suspected;
}
/// Whether a reason is of one kind, such as `is_rejection`.
using reason_filter = bool (*)(messages::refusal);
constexpr std::uint64_t total(const refusal_counts& counts, reason_filter included) {
  std::uint64_t sum = 0;
  for (std::size_t i = 0; i < counts.size(); ++i) {
    if (included(static_cast<messages::refusal>(i))) sum += counts[i];
  }
  return sum;
}
/// Refusals alone.
constexpr std::uint64_t total(const refusal_counts& counts) {
  return total(counts, is_refusal);
}
constexpr std::uint64_t late(const refusal_counts& counts) {
  return counts[static_cast<std::size_t>(messages::refusal::late)];
}
constexpr std::uint64_t repeated(const refusal_counts& counts) {
  return counts[static_cast<std::size_t>(messages::refusal::duplicate)];
}

/// In larger swarms nobody adds up how much each node counted.
inline constexpr std::size_t counted_nodes_max = 1024;
/// How much the proposals of one node counted (docs/guides/robustness.md, "Node influence").
struct counted_node {
  /// Of what the honest members combined, in the mean over these. The shares of all nodes sum to 1,
  /// or less where changes were shortened.
  double share = 0;
  /// What it would have been, had all that were heard together counted the same; 0: not heard.
  double equal = 0;
  /// What its weight (examples, mixing, staleness) alone would have given it; 0: unknown.
  double weighted = 0;

  /// 1: as much as in a plain mean; 0: not at all; NaN: not heard.
  [[nodiscard]] double counted() const {
    return equal > 0 ? share / equal : std::numeric_limits<double>::quiet_NaN();
  }
  /// Like `counted`, but a node whose weight is below an equal share is measured against its
  /// weight: a small site has 1 under the plain mean.
  [[nodiscard]] double influence() const {
    return weighted > 0 && weighted < equal ? share / weighted : counted();
  }
};
/// The same over a run.
struct counted_run {
  std::vector<counted_node> mean;  ///< Shape: nodes; empty where nobody counted.
  std::uint64_t rounds_each = 1;   ///< Neighbouring rounds that share a place in `over_rounds`.
  /// Shape: nodes × at most `places_max`: what `counted()` was.
  std::vector<std::vector<float>> over_rounds;
  static constexpr std::size_t places_max = 64;

  /// Whoever counted for less was kept out, as good as always.
  static constexpr double kept_out_below = 1.0 / 3;
};

enum class stop_reason : unsigned char {
  rounds_done,       ///< All rounds ran.
  loss_reached,      ///< `until_loss_below` (or `until_accuracy`) held.
  interrupted,       ///< Ctrl-C or `stop()`.
  quorum_lost,       ///< Too few nodes answered, deadline after deadline.
  node_failed,       ///< A node crashed more often than supervision allows.
  hosts_gone,        ///< Too few hosts were left to go on; the result is that of the rounds before.
  no_improvement,    ///< The loss has not improved for `patience` evaluations.
  banned,            ///< Other hosts have banned this one, and too few remain.
  privacy_budget,    ///< Another round would have exceeded the privacy budget.
  program_stopped,   ///< A part of a federated program has failed, or a site has stopped it.
  nothing_trained,   ///< The rounds passed without a usable update.
  no_agreement,      ///< This host could not get the model that the hosts have agreed on.
  evaluations_done,  ///< A search has spent its budget.
  evaluations_failed,  ///< Too many calls of the objective in a row have failed.
  nothing_found,       ///< No point of a search has met the constraints with a finite value.
  diverged,            ///< The model or its loss has grown without bound.
};
inline constexpr stop_reason last_stop_reason = stop_reason::diverged;
constexpr std::string_view to_string(stop_reason r) {
  constexpr std::array<std::string_view, 16> names = {
      "rounds_done",      "loss_reached",       "interrupted",     "quorum_lost",
      "node_failed",      "hosts_gone",         "no_improvement",  "banned",
      "privacy_budget",   "program_stopped",    "nothing_trained", "no_agreement",
      "evaluations_done", "evaluations_failed", "nothing_found",   "diverged"};
  return names[static_cast<std::size_t>(r)];
}

constexpr bool is_success(stop_reason r) {
  return r == stop_reason::rounds_done || r == stop_reason::loss_reached ||
         r == stop_reason::no_improvement || r == stop_reason::privacy_budget ||
         r == stop_reason::evaluations_done;
}

/// Consecutive nodes that share a name: those of one host, firmware agent or table.
struct node_group {
  std::string name;
  std::uint64_t first = 0;
  std::uint64_t count = 0;
};

/// How one host stands to the host that reports.
enum class host_state : unsigned char {
  self,
  connected,
  indirect,  ///< It is behind a gateway that is connected.
  disconnected,
  banned,
  free_seat,
};

/// The differential privacy of the model.
struct privacy_summary {
  double epsilon = 0;  ///< With the ledger and the starting model; the largest of any host.
  double delta = 0;
  double budget = 0;
  std::string unit;  ///< "row" or "member".
  double noise_multiplier = 0;
  double sample_rate = 1;
  double clip = 0;
  std::uint64_t steps = 0;  ///< Of this run, at the node that took most.
  bool shared_noise = false;
  bool seeded = false;  ///< The noise follows from the seed: nothing is private.
  bool public_test_set = false;
  std::string history{};     ///< All that `epsilon` counts, in the format of a ledger.
  bool omits_start = false;  ///< The starting model did not say what was spent on it.
};

/// The secure sums that this process has unmasked. In a mesh, every member of a bucket counts them.
struct secure_aggregation_summary {
  std::string protection;  ///< One sentence that says what is hidden, and from whom.
  std::uint64_t buckets = 0;
  std::uint64_t sums = 0;
  std::uint64_t missing = 0;   ///< Sums that were given up.
  std::uint64_t dropouts = 0;  ///< Updates that the other sums lack.
  std::uint64_t values_clipped = 0;
  std::uint64_t packets_rejected = 0;
};

/// One closed round of the whole swarm. Where a round was not evaluated, the figures are NaN.
struct round_report {
  std::uint64_t round = 0;
  /// Of the swarm's model, on held-out data; where particles look for the least value: the
  /// least so far.
  double loss = 0;
  double accuracy = 0;  ///< In [0, 1].
  double loss_min = 0;  ///< Over the honest nodes.
  double loss_max = 0;
  double accuracy_min = 0;
  double accuracy_max = 0;
  double loss_median = std::numeric_limits<double>::quiet_NaN();  ///< Over the honest nodes.
  /// Where particles look for the least value: their mean distance from their centre, in diagonals
  /// of the box; and where they are, x and y of each. NaN and empty elsewhere.
  double diversity = std::numeric_limits<double>::quiet_NaN();
  std::vector<float> positions;
  std::uint64_t evaluations = 0;        ///< Of the objective, by all nodes, since the round before.
  double train_loss = 0;                ///< Mean of the honest nodes' own claims.
  std::uint64_t accepted = 0;           ///< Proposals.
  refusal_counts refused{};             ///< Proposals, by reason; see `is_refusal`.
  std::vector<counted_node> counted{};  ///< Shape: nodes, or empty; only as the round closes.
  std::uint64_t failed = 0;             ///< Members whose rule combined nothing.
  /// Most members hold more peers for liars than the rule withstands.
  bool guarantee_lost = false;
  std::string committed{};       ///< Where nodes vote: the hash of the model agreed on, hex.
  std::uint64_t term = 0;        ///< Where nodes vote: the last in which one saw it decided.
  std::uint64_t live_nodes = 0;  ///< On a host: its own, and those of the hosts that it reaches.
  double seconds = 0;            ///< Since the round before; virtual under virtual time.
  std::uint64_t bytes = 0;       ///< Since the round before; see `run_result::bytes_sent`.
  std::map<std::string, double> metrics{};  ///< The program's own, of the swarm's model.
  /// The privacy loss so far, see `privacy_summary`; NaN where the run is not private.
  double epsilon = std::numeric_limits<double>::quiet_NaN();
  bool seeded_noise = false;  ///< Then `epsilon` is only what secret noise would have given.

  // Only on a host, and only as the round closes.
  std::uint64_t live_elsewhere = 0;  ///< The part of `live_nodes` that is on other hosts.
  std::uint64_t bytes_encoded = 0;   ///< See `run_result::bytes_encoded`.
  std::vector<host_state> hosts{};   ///< In the order of `hosts.list`.

  bool reinforcement = false;  ///< See `run_result::reinforcement`.
  std::string run_id{};        ///< Only as the round closes.

  /// Like `refused`, but each update counts once, under its gravest reason. This and `used` are
  /// none for a run of a release that did not count so.
  std::optional<refusal_counts> verdicts{};
  std::optional<std::uint64_t> used{};  ///< Of `accepted`, those that the rule did not reject.
  std::uint64_t silent = 0;             ///< Senders that the round went on without.
  std::uint64_t examples = 0;           ///< Behind `loss` and `accuracy`; only as the round closes.
  std::string slowest_host{};  ///< Whose update came last; only on a host, as the round closes.
  std::optional<search_counts> search{};  ///< Of a shared search, as the round closes.

  [[nodiscard]] std::uint64_t rejected() const {
    return total(verdicts.value_or(refused), is_rejection);
  }
  [[nodiscard]] std::uint64_t down_weighted() const {
    return total(verdicts.value_or(refused), is_down_weighting);
  }
};

/// A final model with its figures: the one of all hosts, or the one of a single host.
struct agreed_model {
  messages::tensor parameters;
  std::string hash;  ///< BLAKE2b-256 of `parameters`, hex.
  /// Over the held-out examples of all hosts; NaN where none has any, or may tell of them.
  double loss = 0;
  double accuracy = 0;
  std::uint64_t hosts = 0;     ///< Behind these figures; 0 in one process.
  std::uint64_t examples = 0;  ///< Likewise.
};

/// One node of a split model.
struct stage_summary {
  std::uint64_t node = 0;
  std::uint64_t pipeline = 0;
  std::uint64_t part = 0;
  std::uint64_t first_block = 0;
  std::uint64_t blocks = 0;
  std::uint64_t parameters = 0;  ///< Those that it trains.
  std::uint64_t micro_batches = 0;
  std::uint64_t rounds_skipped = 0;
  double busy_seconds = 0;
  double idle_seconds = 0;
  std::string part_hash{};  ///< BLAKE2b-256 of the saved part's numbers, hex.
};

struct program_outcome;

struct run_result {
  std::string name;
  std::uint64_t seed = 0;
  std::uint64_t nodes = 0;
  std::uint64_t rounds = 0;  ///< Closed.
  stop_reason stopped_by = stop_reason::rounds_done;
  std::string detail;  ///< Who is missing or failed; empty otherwise.
  /// The round that `model` and all that is said of it are from; 0: the last one evaluated.
  std::uint64_t best_round = 0;
  double loss = 0;
  double accuracy = 0;
  double accuracy_min = 0;  ///< Of the worst honest node.
  /// The share of test images, not of its label, that the final model gives the backdoor's label
  /// once they bear its trigger; NaN where no adversary has a backdoor.
  double backdoor_success = std::numeric_limits<double>::quiet_NaN();
  /// What `model` makes of the held-out examples; null where nobody can tell.
  std::shared_ptr<const held_out_figures> held_out{};
  std::map<std::string, double> metrics{};  ///< The program's own, when last evaluated.
  std::uint64_t samples = 0;                ///< Training examples worked through, all nodes.
  double seconds = 0;                       ///< Wall clock.
  double virtual_seconds = 0;               ///< 0 without virtual time.
  double samples_per_second = 0;
  /// In one process: all messages, as if encoded. On a host: what went to other hosts, after
  /// compression.
  std::uint64_t bytes_sent = 0;
  std::uint64_t restarts = 0;
  std::uint64_t peak_rss_bytes = 0;
  std::string model_hash;  ///< BLAKE2b-256 of `model`, hex.
  std::string trace_hash;  ///< Virtual time only.
  std::vector<round_report> per_round;
  std::map<messages::node_id, refusal_counts> refused_by_peer;  ///< Key: whose proposals.
  counted_run counted{};
  std::vector<messages::node_id> adversaries;
  std::vector<audit_record> audit;   ///< In the order of closing; at most audit_records_max.
  std::uint64_t audit_left_out = 0;  ///< How many more there were.
  /// The first round that closed with more members held for liars than the rule withstands; 0:
  /// none did, or nobody keeps a book.
  std::uint64_t guarantee_lost_in = 0;
  /// Of each peer, in (0, 1): the mean over the honest members that have seen it; empty where
  /// nobody keeps a book.
  std::map<messages::node_id, double> reputation{};
  /// The nodes' mean, trimmed under a defence, or their best point. On a host, the agreed one.
  messages::tensor model;
  /// What passed between this process and the other hosts: names of figures, or "refused REASON".
  std::map<std::string, std::uint64_t> between_hosts{};
  std::uint64_t claims_checked = 0;  ///< Evaluations spent on what peers claim.
  /// With `strategy.personal` or `strategy.ditto`: of the nodes here that have worked.
  std::vector<personal_result> personal{};
  /// By the name of each agent that this process serves: its counters, by name.
  std::map<std::string, std::map<std::string, std::uint64_t>> agents{};
  std::string host{};                ///< Whose result this is; empty in one process.
  std::vector<node_group> groups{};  ///< Names of nodes; of two for one node the later holds.
  /// On a host: all messages of its members, as if encoded and not compressed; else 0.
  std::uint64_t bytes_encoded = 0;
  std::optional<privacy_summary> privacy{};  ///< None where the run is not private.
  std::optional<secure_aggregation_summary> secure_aggregation{};  ///< None where it is off.
  /// Of a federated program, see actors/core/reports/program_outcome.hpp; null for other runs.
  std::shared_ptr<const program_outcome> program{};
  /// The nodes learned from reward. Losses are then negative mean returns, accuracies are success
  /// rates, and samples are environment steps.
  bool reinforcement = false;
  /// The paths of simulated robots before and after training; null for other runs.
  std::shared_ptr<const optimizers::fleet_replay> replay{};
  std::string run_id{};                 ///< The same at all hosts, and after a resume.
  std::vector<std::string> warnings{};  ///< What the run could not promise.
  std::string rule{};  ///< Of the last round, with the number of liars that it withstands.
  /// How `model` relates to those of the nodes, and what the figures describe; one sentence.
  std::string model_scope{};
  std::optional<signed_result> agreed{};  ///< Only on a host.
  /// Of the nodes here. `joint_loss` and `joint_accuracy` are of the swarm's result. `loss` and
  /// `accuracy` are of the node's training alone: NaN without `evaluation.alone`.
  std::vector<personal_result> sites{};
  std::string diagnosis{};  ///< Why the run has learned little, and what to try; else empty.
  /// Like `refused_by_peer`, with the counts of `round_report::verdicts`.
  std::map<messages::node_id, refusal_counts> verdicts_by_peer{};
  std::uint64_t examples = 0;  ///< Behind `loss`, `accuracy` and `metrics`, in this process.
  attributions causes{};       ///< Of `warnings`.
  attribution failure{};       ///< Where more is known than `stopped_by` says.
  std::optional<agreed_model> swarm_model{};       ///< `model` again, if it is an agreed one.
  summed_arrays sums{};                            ///< Of `sites`.
  std::vector<stage_summary> stages{};             ///< Of a split model: those in this process.
  std::shared_ptr<const search_outcome> search{};  ///< Null unless it was a shared search.
  std::uint64_t script_peak_rss_bytes =
      0;                    ///< The sum over this process's scripts and their ranks.
  std::string generated{};  ///< `split.prompt` and what follows it.
  /// This host has given up because others, which it needs, have finished the run.
  bool finished_elsewhere = false;
  /// The model of this host's nodes, where it is not `model`. Its figures are those of its round.
  std::optional<agreed_model> host_model{};
  /// The hosts were to agree on a model and have not, so `model` is only this host's own.
  bool lacks_agreement = false;

  void warn(run_cause cause, std::string text) {
    warnings.push_back(attributed(causes, {cause}, std::move(text)));
  }
  [[nodiscard]] bool succeeded() const { return is_success(stopped_by); }
};

}  // namespace starling
