#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "actors/core/plan/phase_times.hpp"
#include "actors/core/plan/residence.hpp"
#include "actors/core/plan/round_gate.hpp"
#include "actors/core/plan/round_roster.hpp"
#include "actors/core/plan/rule_schedule.hpp"
#include "actors/core/plan/swarm_options.hpp"
#include "actors/core/reports/audit_record.hpp"
#include "actors/core/reports/host_presence.hpp"
#include "actors/core/topology/topology.hpp"
#include "aggregation/attacks/attack.hpp"
#include "aggregation/kernels/workers.hpp"
#include "aggregation/reputation/book_text.hpp"
#include "messages/types/content_hash.hpp"
#include "messages/types/run_cause.hpp"
#include "messages/types/time.hpp"
#include "optimizers/core/federated/update_codec.hpp"
#include "optimizers/core/gradient/stepping_model.hpp"
#include "optimizers/core/metrics/held_out_figures.hpp"
#include "optimizers/core/server/server_step.hpp"
#include "optimizers/objective.hpp"
#include "optimizers/strategy.hpp"

namespace starling {
struct run_result;
}

namespace starling::optimizers {
struct fleet_replay;
}  // namespace starling::optimizers

namespace starling::actors {

class update_tally;

/// In larger swarms nobody tells where its particles are.
inline constexpr std::size_t positions_nodes_max = 1024;

/// Totals of one run, written by many actors, read by the metrics.
struct run_counters {
  std::atomic<std::uint64_t> bytes_sent{0};
  std::atomic<std::uint64_t> samples_worked{0};
  std::atomic<std::uint64_t> restarts{0};
  std::atomic<std::uint64_t> claims_checked{0};   ///< Evaluations spent on what peers claim.
  std::atomic<std::uint64_t> sharded_rounds{0};   ///< Closed by shards, summed over the nodes.
  std::atomic<std::uint64_t> shards_disputed{0};  ///< Taken as the median of differing results.
  std::atomic<std::uint64_t> shard_owners_replaced{0};
  std::atomic<std::uint64_t> server_state_bytes{0};  ///< The most moments that one node has held.
  // Secure aggregation. In a mesh every member of a bucket counts its sum.
  std::atomic<std::uint64_t> buckets_summed{0};
  std::atomic<std::uint64_t> buckets_missing{0};  ///< Too few members stayed, or it was too late.
  std::atomic<std::uint64_t> bucket_dropouts{0};  ///< Members whose update a sum lacks.
  std::atomic<std::uint64_t> bucket_packets_rejected{0};
  std::atomic<std::uint64_t> bucket_values_clipped{0};
  std::atomic<std::uint64_t> bucket_updates{0};
  std::atomic<std::uint64_t> bucket_updates_coarse{0};  ///< Rounding changed a tenth or more.
  std::atomic<std::uint64_t> bucket_updates_non_finite{0};
  std::atomic<std::uint64_t> bucket_repeats_refused{0};
  std::atomic<bool> defence_weakened{false};  ///< Too few updates were left for the ratio's f.
  alignas(64)
      phase_times phases;  ///< Each step reads it, so it shares no cache line with a counter.
  /// The one round after which the next checkpoint is due; 0: as `checkpoint.every` says.
  std::atomic<std::uint64_t> next_checkpoint{0};
  /// As the hosts have agreed on it; null in one process.
  std::atomic<std::shared_ptr<const std::string>> run_id;
  /// In one process: the root's last closed round and its model, for when it is restarted.
  std::atomic<std::shared_ptr<const struct root_state>> last_root;
  std::shared_ptr<update_tally> updates;  ///< Set before the run; null in one process.
  // The training of a device.
  std::atomic<std::uint64_t> device_batches{0};
  std::atomic<std::uint64_t> device_requests{0};
  std::atomic<std::uint64_t> device_batch_size{0};  ///< The requests in the last batch.
};

/// What a run resumes from: the last state that each member had saved when `round` closed.
struct checkpoint {
  messages::round_number round;
  /// By member. Empty for inner aggregators, members of other hosts, and nodes that had not
  /// finished any round yet.
  std::vector<std::vector<std::byte>> states;
  /// By member that combines: what its jury remembers. None at all where juries remember nothing.
  std::vector<std::vector<std::byte>> memories{};
  /// By member: the round in which it saved, and what its role adds. None before version 3.
  std::vector<std::vector<std::byte>> extras{};
  std::vector<std::byte> progress{};  ///< The best result so far: a `saved_progress`, or empty.
  /// On virtual time, where timing affects the result: all actors, messages and timers. Else empty.
  std::vector<std::byte> snapshot{};
  std::string host{};    ///< The host that wrote it; empty: one process held all members.
  unsigned version = 3;  ///< Of the file that it was read from.
  /// By name, what the run records beside its members' states; see docs/reference/checkpoint.md.
  std::map<std::string, std::string> notes{};
  /// Not stored. Where the states no longer fit the swarm, all members continue from this model.
  messages::tensor fallback_model{};
  /// By member: what continues a large state, in a run that streams its checkpoints.
  std::map<std::size_t, std::shared_ptr<optimizers::state_file>> state_rests{};
  /// What the run would leave if it ended here, and the round of that; empty before the first
  /// evaluation. These three become the files of a checkpoint, and are not read back.
  messages::tensor model{};
  std::uint64_t model_round = 0;
  std::vector<personal_result> personal{};

  [[nodiscard]] std::shared_ptr<optimizers::state_file> rest_of(std::size_t member) const {
    return state_rests.contains(member) ? state_rests.at(member) : nullptr;
  }

  [[nodiscard]] std::string note(const std::string& name) const {
    const auto found = notes.find(name);
    return found == notes.end() ? std::string() : found->second;
  }
};

class pause_switch;
class progress;
class worker_pool;

/// What can be changed of a run that is under way, and what a change must respect.
struct live_plan {
  std::shared_ptr<round_gate> gate = std::make_shared<round_gate>();
  std::shared_ptr<rule_schedule> rules{};
  std::shared_ptr<population_schedule> population{};
  rule_terms terms{};
  std::size_t nodes = 0;
  std::uint64_t rounds_max = 0;
  bool movable = false;  ///< Particles may go from node to node.
  /// Why the run cannot have this population and these rules from a round on; empty: it can.
  std::function<std::string(const population_options&, std::shared_ptr<rule_schedule>,
                            messages::round_number)>
      check{};
  std::shared_ptr<pause_switch> pause{};      ///< Null: the run cannot be paused.
  std::shared_ptr<worker_pool> pool{};        ///< Null: the run has an actor system of its own.
  std::shared_ptr<const progress> earlier{};  ///< The rounds before the swarm grew; else null.
};

struct agreement_terms;
class bucket_keys;
class bucket_layout;
class external_members;
struct host_counters;
struct host_lists;
class member_observer;
class privacy_account;
class program_run;
struct shard_owners;
class stand_in;
class work_tracker;

/// What every member of one run knows. Immutable while it runs, but for what is live, the counters
/// and the trace.
struct plan {
  swarm_options options;
  std::shared_ptr<const topology> graph;
  optimizers::strategy_factory strategies;
  live_plan live;
  /// What adversaries tell who know what the others propose; null where each lies for itself.
  std::shared_ptr<const aggregation::attack> eavesdropper;
  messages::tensor initial;        ///< Shape: d, the model that all start from; empty: unknown.
  optimizers::evaluator evaluate;  ///< Empty where only the strategies can judge.
  optimizers::evaluator backdoor;  ///< Its accuracy is the backdoor's success; empty: none.
  /// The program's own figures of a model, by name; empty: none.
  std::function<std::map<std::string, double>(const messages::tensor&)> metrics;
  /// What a model makes of the held-out examples, class by class; empty: nobody can tell.
  std::function<std::shared_ptr<const held_out_figures>(const messages::tensor&)> examine;
  std::size_t dimension = 0;  ///< d; 0 where the first proposal decides.
  /// Of a proposal's numbers; none where the first proposal decides.
  std::optional<messages::precision> precision = messages::precision::float32;
  /// What particles look for the least value of; null where models are learned.
  std::shared_ptr<const optimizers::objective> objective{};
  std::shared_ptr<const checkpoint> resumed{};     ///< Null: the run begins with round 1.
  std::shared_ptr<const residence> home{};         ///< Null: all members live in this process.
  std::shared_ptr<host_counters> between_hosts{};  ///< Null where there is one process.
  std::shared_ptr<host_presence> presence{};       ///< Null where there is one process.
  messages::time_point start;  ///< When the run began; partitions count from it.

  /// Null: the plain one.
  std::shared_ptr<const optimizers::server_step> server{};
  std::optional<optimizers::update_codec> codec{};  ///< Of what leaves propose.
  bool has_variate = false;  ///< The second half of what travels is no part of the model.
  /// For `aggregation.by_loss`: judges a model by the held-out examples that a seed draws.
  std::function<optimizers::evaluator(std::uint64_t seed)> validation{};
  /// What the nodes' own models are worth beside the joint one; to be called when all have ended.
  std::function<std::vector<personal_result>(const messages::tensor& joint)> personal{};

  /// Who work on a combination; null: the member's own thread alone.
  std::shared_ptr<const aggregation::kernels::workers> workers{};
  /// Who work on the micro-batches of a node; set when the run begins, where there are more threads
  /// than nodes. The strategies have it, too.
  std::shared_ptr<optimizers::side_by_side> learning_threads =
      std::make_shared<optimizers::side_by_side>();
  /// Of each member that combines, where the options ask for them; null elsewhere. While it runs, a
  /// member touches its own and no other.
  std::shared_ptr<aggregation::reputation_books> books{};
  std::shared_ptr<run_counters> counters = std::make_shared<run_counters>();
  std::unique_ptr<messages::content_hash> trace;  ///< Virtual time only: one thread.

  /// Of the first nodes, whose work firmware does. Each is used by its leaf alone.
  std::vector<std::shared_ptr<stand_in>> agents{};
  /// The positions in the model of running statistics (batch normalisation), ascending.
  std::vector<std::size_t> running_statistics{};
  /// The Python clients or programs that train in this process; null where there are none.
  std::shared_ptr<external_members> external{};
  /// Which nodes are working; null where deadlines pass regardless. Set when the run begins.
  std::shared_ptr<work_tracker> work{};
  /// How the root of a tree compresses the changes of its model; none: it sends whole models.
  std::optional<messages::compression_chain> downlink{};
  /// Who may own shards; null where the nodes always exchange whole updates.
  std::shared_ptr<const shard_owners> shards{};
  /// Who forms a bucket with whom; null without secure aggregation.
  std::shared_ptr<const bucket_layout> buckets{};
  std::shared_ptr<const node_groups> groups{};  ///< The buckets, as sampling needs them.
  /// What the members of this process sign with and draw keys from; null as `buckets`.
  std::shared_ptr<bucket_keys> secure_keys{};
  /// With shared noise or clipped secure sums: the change that the integer 1 stands for in a round.
  std::function<double(messages::round_number)> shared_noise_unit{};
  /// What this process has spent of its privacy budget; null where the run is not private.
  std::shared_ptr<privacy_account> privacy{};
  /// Virtual time only; null: nobody watches the members.
  std::shared_ptr<member_observer> observer{};
  /// For the audit log, on the monitor's thread: every decision, also beyond `audit_records_max`,
  /// and the model of each round that has one, before the round is reported.
  std::function<void(const audit_record&)> on_decision{};
  std::function<void(std::uint64_t round, const messages::tensor&)> on_round_model{};
  /// The federated program whose parts are the members; null where they train or search.
  std::shared_ptr<program_run> program{};
  bool reinforcement = false;             ///< The nodes learn from reward.
  std::string environment_description{};  ///< Its name and spaces, for hosts and checkpoints.
  std::string episodes_hash{};            ///< Of the logged episodes; empty without any.
  /// Records the robots' paths under the first policy and under this one; empty without robots.
  std::function<std::shared_ptr<const optimizers::fleet_replay>(const messages::tensor&)> replay{};
  /// What identifies the run, and signs its result; null: it has no id, and hosts end separately.
  std::shared_ptr<const agreement_terms> agreement{};
  std::vector<std::string> warnings{};  ///< Given before the run, and again in its result.
  attributions causes;                  ///< Of `warnings`.
  std::map<std::string, std::string> checkpoint_notes{};
  std::uint64_t held_out_examples = 1;  ///< Behind `evaluate`: the weight of this host's figures.
  bool starts_trained = false;          ///< `initial` is the result of an earlier run.
  bool exact_statistics = false;        ///< Compression leaves `running_statistics` as they are.
  /// For `evaluation.alone`, when all nodes have ended: fills in `sites`, unless it is interrupted.
  std::function<void(const plan&, run_result&, const std::atomic<bool>* interrupt)> train_alone{};
  std::string environment_keys{};  ///< The layout of spaces with named parts; hosts compare it.
  bool marks_changes = false;      ///< See messages/types/change_mark.hpp.
  /// Completes or corrects the figures of a successful run's model; empty: they stay.
  std::function<void(run_result&)> assess{};
  std::shared_ptr<class personal_history> personal_models{};  ///< Null where nobody needs them.
  /// With native personal layers: as `personal`, for these models and on fewer examples.
  std::function<std::vector<personal_result>(const messages::tensor& joint,
                                             const std::vector<messages::tensor>& by_node)>
      personal_in_round{};
  bool wide_statistics = false;  ///< In a secure sum, each running statistic has a second word.
  /// Secure sums carry the nodes' weights, unless `host_presence::has_unweighted_sums`.
  bool weighted_sums = false;
  optimizers::state_file_factory state_files{};
  std::shared_ptr<class split_run> split{};  ///< Null unless the members are stages of pipelines.
  /// In the plan of a single stage: its pipeline, which trains for the node.
  std::shared_ptr<class remote_worker> worker{};
  /// False in a run that release 0.3 or earlier has begun, which aggregates as it did then.
  bool revised_rules = true;
  /// As `work`, for emulated work and transfers, also on virtual time. A snapshot of a run that did
  /// not wait for them removes it.
  mutable std::shared_ptr<work_tracker> emulated_work{};
  bool only_implies_work = false;  ///< The only delay is the `faults.work` that virtual time adds.
  /// The organiser's lists up to the one of this run; null: the hosts cannot change.
  std::shared_ptr<const host_lists> lists{};
  std::uint64_t list_run_before = 0;  ///< The latest of those that this host has run; 0: none.
  /// Chooses the rounds that a stop can write, and those that are written by time. Null where only
  /// `checkpoint.every` counts.
  std::shared_ptr<class save_pace> pace{};
  /// Null unless the root holds the only population, and the nodes evaluate its points.
  std::shared_ptr<class search_run> search{};
  /// Where `evaluate` takes validation examples: gives the final figures. Else it is empty.
  optimizers::evaluator evaluate_on_test{};
  std::uint64_t test_examples = 0;  ///< Behind `evaluate_on_test`.
  std::string schema_hash{};        ///< Of a table's typed schema, for the signed record.
  std::shared_ptr<class board_gateway> boards{};  ///< Null without `agents`.
  std::shared_ptr<class device_queue> device{};   ///< Null where the nodes train on the processor.

  /// Whether nodes take substitutes and fetch states, and aggregators move.
  [[nodiscard]] bool heals() const {
    return presence && home && agreement && !program && !split && !worker && presence->may_heal;
  }

  /// The round that sends its own work despite `exchange.overlap`; 0: none.
  [[nodiscard]] messages::round_number flushed_round() const {
    return {options.exchange.flush.value_or(false) ? options.rounds.max : 0};
  }
  [[nodiscard]] bool overlaps(messages::round_number r) const {
    return options.exchange.overlap && r != flushed_round();
  }

  /// How many nodes of the swarm may lie in round `r`; 0 without a defence.
  [[nodiscard]] std::size_t liars_tolerated(messages::round_number r) const {
    return live.rules->at(r)->claims_doubted(graph->nodes());
  }

  [[nodiscard]] optimizers::fragments fragments() const {
    return {options.exchange.fragments, dimension};
  }
  /// The model in what members adopt.
  [[nodiscard]] messages::tensor model_in(const messages::tensor& adopted) const {
    return has_variate ? messages::tensor(adopted.values().first(adopted.size() / 2)) : adopted;
  }
  /// Whether a tree calls only some of its leaves in a round.
  [[nodiscard]] bool leaves_take_turns() const {
    return graph->aggregators() > 0 && (options.rounds.sample < 1 || options.rounds.fedbuff);
  }
  /// Who works in which round, as it is known now.
  [[nodiscard]] round_roster roster() const {
    return {options, live.population ? live.population->now() : options.population, groups.get()};
  }
  /// Whether a node draws anew whom it tells only when nothing has become better.
  [[nodiscard]] bool adaptive() const {
    const auto* gossip = std::get_if<starling::topology::gossip>(&options.topology);
    return gossip != nullptr && gossip->adaptive;
  }
  /// Whether the swarm's result is the best of the nodes' points, not the mean of their models.
  [[nodiscard]] bool best_wins() const { return objective != nullptr || search != nullptr; }
  [[nodiscard]] bool lives_here(messages::node_id id) const {
    return !home || home->lives_here(id);
  }
  /// Whether the host of a member is known to be gone.
  [[nodiscard]] bool gone(messages::node_id id) const {
    return presence && presence->any_gone() && presence->gone(home->host_of(id));
  }
  /// How many deadlines in a row a round may miss. Between hosts no fewer than it takes to find out
  /// that one is gone: then nobody waits for it.
  [[nodiscard]] std::uint64_t deadlines_missed_max() const {
    const auto& rounds = options.rounds;
    if (!presence || rounds.deadline.count() == 0) return rounds.deadlines_missed_max;
    const auto noticed = 3 * options.hosts.silence_max / rounds.deadline + 1;
    return std::max(rounds.deadlines_missed_max, static_cast<std::uint64_t>(noticed));
  }
  [[nodiscard]] std::size_t nodes_here() const {
    return home ? home->nodes_of(home->here()) : graph->nodes();
  }
  /// Whether the aggregator that closes the rounds of a tree lives in another process: then the
  /// nodes here report them.
  [[nodiscard]] bool root_elsewhere() const {
    return graph->aggregators() > 0 &&
           !lives_here(messages::node_id{static_cast<std::uint32_t>(graph->members() - 1)});
  }
  [[nodiscard]] bool has_backup_roots() const {
    return presence && !options.hosts.backup_roots.empty();
  }
  /// Whether the nodes agree on one model per round.
  [[nodiscard]] bool votes() const { return options.coordination.mode == coordination_mode::vote; }
  /// f of the vote.
  [[nodiscard]] std::size_t voting_liars() const {
    return options.coordination.byzantine.value_or((roster().voters() - 1) / 3);
  }
  /// Whether it is a simulated adversary.
  [[nodiscard]] bool lies(messages::node_id id) const { return is_adversary(options, id); }
  /// Whether this process judges the model of a node: that of an observer only where nobody else's
  /// lives with it.
  [[nodiscard]] bool judges(messages::node_id id, messages::round_number r) const {
    return roster().active(id, r) || (home && roster().observes(id));
  }
  /// The last round that is over before the run begins.
  [[nodiscard]] std::uint64_t rounds_before() const { return resumed ? resumed->round.value : 0; }
  /// The last round of these members: `rounds.max`, unless the swarm grows before it.
  [[nodiscard]] std::uint64_t last_round() const {
    return std::min(options.rounds.max, live.gate->last());
  }
  void warn(run_cause cause, std::string text) {
    warnings.push_back(attributed(causes, {cause}, std::move(text)));
  }
  /// Whether a checkpoint is due after round `r`.
  [[nodiscard]] bool checkpointed(messages::round_number r) const {
    const auto every = options.checkpoint.every;
    if (const std::uint64_t next = counters->next_checkpoint; next != 0) return r.value == next;
    return every != 0 && (r.value % every == 0 || r.value == options.rounds.max);
  }
  /// Whether a run cannot go on after round `r` without the state of `member`. Among peers all are
  /// asked; in a tree the root, for its model, and those who work: where a particle is spawned, a
  /// new one begins.
  [[nodiscard]] bool writes_state(messages::node_id member, messages::round_number r) const {
    if (graph->aggregators() == 0) return true;
    return member.value < graph->nodes() ? roster().active(member, r)
                                         : !graph->parent(member).has_value();
  }
  /// Whether `states`, by member, lack no member of this process; versions 1 and 2 never do.
  [[nodiscard]] bool is_whole(const std::vector<std::vector<std::byte>>& states,
                              messages::round_number r) const {
    for (auto i = static_cast<std::uint32_t>(leaves_take_turns() ? graph->nodes() : 0);
         i < states.size(); ++i) {
      if (states[i].empty() && writes_state({i}, r) && lives_here({i})) return false;
    }
    return !states.empty();
  }
  [[nodiscard]] bool evaluated(messages::round_number r) const {
    const auto every = options.evaluation.every;
    return r.value == last_round() || (every != 0 && r.value % every == 0);
  }
};

}  // namespace starling::actors
