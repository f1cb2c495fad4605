#pragma once

#include <any>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "actors/core/plan/radio_options.hpp"
#include "actors/core/topology/topology.hpp"
#include "aggregation/options.hpp"
#include "messages/types/defaulted.hpp"
#include "optimizers/core/server/options.hpp"
#include "optimizers/options.hpp"
#include "transports/channel/route_choice.hpp"
#include "transports/emulation/emulation.hpp"

/// One swarm, as a file or a program describes it. A `defaulted` member, and a few others, get a
/// default that depends on the run: see docs/reference/swarm-file.md#defaults.
namespace starling {

enum class round_mode : unsigned char { synchronous, semi_synchronous, asynchronous };

/// Which values of a metric are better. `automatic` knows only the loss and the accuracy.
enum class monitor_mode : unsigned char { automatic, min, max };

struct round_options {
  std::uint64_t max = 100;
  round_mode mode = round_mode::synchronous;
  double quorum = 1.0;  ///< Fraction of those expected (oneself included) that closes a round.
  std::chrono::microseconds deadline = std::chrono::seconds(2);  ///< 0: wait for ever.
  std::uint64_t deadlines_missed_max = 3;  ///< In a row, before the round counts as failed.
  double sample = 1.0;                     ///< Fraction of the nodes drawn each round.
  double until_loss_below = 0;             ///< 0: never.
  double until_accuracy = 0;               ///< 0: never.
  /// Evaluations without an improvement by more than `min_delta` that end the run; the result is
  /// then the best model, not the last. 0: never.
  std::uint64_t patience = 0;
  double min_delta = 0;
  std::uint64_t staleness_max = 10;  ///< asynchronous: older proposals are refused.
  double staleness_exponent = 0.5;   ///< asynchronous: weight × (1 + staleness)^-exponent.
  std::size_t buffer = 1;            ///< asynchronous, trees: proposals per combination.
  double mixing = 0.6;               ///< asynchronous, trees: share of the new in the model.
  double deadline_deviations = 3;    ///< semi_synchronous: median + this × MAD of arrivals.
  /// asynchronous, star: each answer is a round and its sender goes on at once; the changes of
  /// `buffer` members make a server step, in which staleness is counted (Nguyen et al. 2022).
  bool fedbuff = false;
  /// The swarm file sets `deadline`, if only to its default. Otherwise the default deadline does
  /// not pass while an external member is working, or during emulated work and transfers.
  bool deadline_given = false;
  std::optional<double> until_return{};  ///< Reinforcement learning stops at this mean return.
  /// The swarm file sets `quorum`, if only to its default. Otherwise a round goes on without up to
  /// `aggregation.byzantine` silent senders.
  bool quorum_given = false;
  std::string monitor = "loss";  ///< The figure that `patience` follows.
  starling::monitor_mode monitor_mode = starling::monitor_mode::automatic;
  /// How long another host's reports that it is working may hold one round.
  std::chrono::microseconds work_max = std::chrono::hours(6);

  [[nodiscard]] bool has_default_deadline() const {
    return !deadline_given && deadline == round_options{}.deadline;
  }
  [[nodiscard]] bool spares_silent_senders() const {
    return !quorum_given && quorum >= 1 && mode != round_mode::asynchronous;
  }
};

/// What a combination does to the model.
struct server_options {
  server::options step{};
  bool every_level = false;  ///< In a tree the aggregators below the root take it, too.
};

/// Whether updates are aggregated shard by shard.
enum class shard_mode : unsigned char { automatic, on, off };

/// Fewer bytes, and no waiting for them.
struct exchange_options {
  std::size_t fragments = 1;  ///< The model travels in so many parts, one each round.
  bool overlap = false;       ///< A member works on while its proposal is under way.
  /// In a tree, how leaves tell their updates: a chain such as "top_k:0.05+int4".
  std::string compression = "none";
  /// How the root sends the changes of its model: "auto", "none" or a chain.
  std::string compression_down = "auto";
  shard_mode shards = shard_mode::automatic;
  bool send_ahead = false;  ///< A star returns ranges of the result before it has all updates.
  /// With `overlap`: the last round trains before it sends. None: it does, unless the run
  /// was stored by release 0.5.0 or earlier.
  std::optional<bool> flush{};
};

enum class coordination_mode : unsigned char {
  gossip,  ///< Each node goes on with what it has combined: no round is ever final.
  vote,    ///< The nodes agree on one model per round before the next begins.
};

struct coordination_options {
  coordination_mode mode = coordination_mode::gossip;
  /// vote: how many nodes f may lie about their vote; none: ⌊(n - 1) / 3⌋, the most there can be.
  std::optional<std::size_t> byzantine{};
  /// vote: how long each step of the first term waits; the n-th waits n times as long.
  std::chrono::microseconds wait = std::chrono::milliseconds(500);
};

/// Members form fixed buckets, and only each bucket's mean update can be read.
struct secure_aggregation_options {
  bool enabled = false;
  std::optional<std::size_t> bucket_size{};  ///< s: the most members of a bucket; none: 4.
  /// t: the members that a bucket needs until its sum is unmasked; none: the fewest that are
  /// secure.
  std::optional<std::size_t> threshold{};
  /// c: the members of a bucket that may collude with whoever aggregates; none: 1.
  std::optional<std::size_t> colluders{};
  /// Each element of an update is clipped to plus or minus this; none: 64.
  std::optional<double> range{};
};

/// What a simulated adversary does to the secure sum of its bucket.
enum class bucket_attack : unsigned char {
  own_update,    ///< It masks its forged update, as an honest member would.
  whole_sum,     ///< It cancels the others' updates, so that the forgery is the bucket's mean.
  random_words,  ///< It sends uniformly random words.
};

/// What a simulated adversary lies about, besides its update.
enum class false_claim : unsigned char {
  examples,  ///< It has a billion.
  loss,      ///< It is 0.
  metrics,   ///< Accuracy and all others are 1.
  columns,   ///< Its table's means and class counts are a million times too large.
  model,     ///< Its own model has a million in every parameter.
};

struct adversary_options {
  std::size_t count = 0;
  attack::options how = attack::sign_flip{};
  bool in_every_draw = false;  ///< `rounds.sample` draws its share of them, and of the others.
  bucket_attack in_bucket = bucket_attack::own_update;
  std::vector<messages::node_id> nodes{};  ///< Which `count` nodes; empty: the highest numbers.
  messages::round_number from_round{1};    ///< Before it, they behave honestly.
  std::vector<false_claim> claims{};
};

/// Faults injected on purpose.
struct fault_options {
  double absent = 0;                 ///< Fraction of the nodes that is away, drawn anew each round.
  std::chrono::microseconds work{};  ///< Time that local work of one round takes (emulated).
  std::size_t slow = 0;              ///< How many nodes, from number 0 on, are slow …
  double slow_factor = 10;           ///< … and by how much their work takes longer.
  struct absence {
    messages::node_id node;
    messages::round_number from;
    messages::round_number until;  ///< The first round in which it is back.
  };
  std::vector<absence> absences{};
  struct crash {
    messages::node_id node;
    messages::round_number round;  ///< The node's actor ends with an exception in this round.
  };
  std::vector<crash> crashes{};
};

/// Particles that come, go and move while the swarm runs. A node whose first event is a spawn or an
/// arrival is idle before: it hears and tells nothing of its own.
struct population_options {
  struct event {
    messages::node_id node;
    messages::round_number round;  ///< The first in which it works, or no longer works.
  };
  struct relocation {
    messages::node_id from;
    messages::node_id to;          ///< Idle until then; goes on where `from` was.
    messages::round_number round;  ///< The first in which `to` works and `from` no longer does.
  };
  std::vector<event> spawn{};
  std::vector<event> retire{};
  std::vector<relocation> move{};
};

/// The state of all nodes, written down now and then so that a run can go on from there.
struct checkpoint_options {
  std::uint64_t every = 0;             ///< Rounds; 0: never.
  std::filesystem::path path{};        ///< The file; each checkpoint replaces the one before.
  std::filesystem::path key{};         ///< The key file that seals it; empty: it is in the clear.
  std::filesystem::path passphrase{};  ///< Instead of a key: a file whose first line seals it.
  /// Saves by time and when the run stops or waits, and resumes an unfinished run.
  defaulted<bool> automatic{};
  std::chrono::microseconds interval = std::chrono::minutes(1);  ///< Between saves by time.

  [[nodiscard]] bool enabled() const { return every > 0 || (automatic && !path.empty()); }
};

struct evaluation_options {
  std::uint64_t every = 1;  ///< Rounds between evaluations; 0: only the last round.
  std::size_t samples = 0;  ///< Of the test set; 0: all of it.
  float threshold = 0;      ///< Probability from which `positive` is predicted; 0: the likeliest.
  std::string positive{};   ///< A class's name; empty: the one called 1, true or yes.
  bool alone = false;       ///< Afterwards each node trains by itself, for comparison.
  /// Rounds between the models that the run folder keeps; 0: only the final one.
  std::uint64_t keep_every = 0;
  /// Without validation rows, half of the held-out examples judge the rounds. None: where Starling
  /// has held them out, and patience or a goal ends the run.
  std::optional<bool> validate{};
};

/// One-for-one: only the crashed node is restarted.
struct supervision_options {
  std::size_t restarts_max = 5;
  std::chrono::microseconds window = std::chrono::seconds(60);
};

struct heartbeat_options {
  std::chrono::microseconds interval{};  ///< 0: none.
};

/// What one process is for.
enum class host_role : unsigned char {
  contributor,  ///< Its nodes learn and propose.
  aggregator,   ///< Of a tree's aggregators, those below the root live there.
  coordinator,  ///< The root of the tree lives there: it opens and closes the rounds.
  gateway,      ///< An aggregator, and the only host that some leaves speak with.
  observer,     ///< Its nodes hear, combine and evaluate; what they propose is refused.
};

/// One process of a swarm that spans several.
struct host_options {
  std::string name;
  std::string address;    ///< "10.0.0.1:7600": where the others reach it; empty: it says so itself.
  std::size_t nodes = 1;  ///< They are numbered in the order of the hosts.
  std::string peer{};     ///< Its peer id: 64 hexadecimal digits, as `starling keygen` prints it.
  /// "10.0.0.1:7601", UDP: where the others ask whether it is there. All hosts have one, or none.
  std::string membership{};
  host_role role = host_role::contributor;
  std::string gateway{};         ///< The one host that it speaks with, by name; empty: all.
  std::filesystem::path data{};  ///< Its own table, which no other host reads.
  std::vector<dataset::column> columns{};  ///< What `data.columns` does not say of it.
  std::uint64_t memory = 0;  ///< Bytes that it may use; 0: as many as it finds available.

  /// Whether it is a place for whoever is invited: its `peer` is "invited by" and names of others.
  [[nodiscard]] bool is_seat() const { return peer.starts_with("invited by "); }
  /// Whether it is a listed member with nodes that train.
  [[nodiscard]] bool is_site() const {
    return nodes > 0 && role != host_role::observer && !is_seat();
  }
};

/// Which hosts a run needs, to start, to resume and to continue.
enum class host_rule : unsigned char {
  quorum,    ///< `rounds.quorum` of the nodes to start, and then most of those that have not left.
  majority,  ///< Always a majority of the listed hosts.
};

/// The processes of a swarm.
struct hosts_options {
  std::vector<host_options> list{};  ///< None: the swarm lives in one process.
  /// How long to wait for the others before the first round, and after the last.
  std::chrono::microseconds start_within = std::chrono::seconds(60);
  std::chrono::microseconds finish_within = std::chrono::seconds(10);
  /// How long to wait for others to return where too few are left to go on.
  defaulted<std::chrono::microseconds> return_within =
      defaulted<std::chrono::microseconds>::unset(std::chrono::seconds(60));
  std::chrono::microseconds heartbeat = std::chrono::seconds(1);
  std::chrono::microseconds silence_max = std::chrono::seconds(5);  ///< Then a peer is lost.
  std::size_t queue_max = std::size_t{128} << 20U;  ///< Bytes that wait for one host.
  /// HOST:PORT of a multicast group, a broadcast or a rendezvous, where hosts meet; empty: none.
  std::string beacon{};
  /// How tensors go to another host: "none", "auto", or a chain of messages/compression.
  std::string compression = "none";
  std::uint64_t bandwidth_bits_per_second = 1'000'000'000;  ///< Between two machines, for "auto".
  /// Which of several ways to one host is taken, where its address has several.
  transports::route_policy policy = transports::route_policy::order;
  bool ask_gateway = true;       ///< To let the others in, where an address begins with nat://.
  bool keep_majority = false;    ///< Whoever sees half of the hosts or fewer closes no round.
  std::filesystem::path bans{};  ///< Peers that are kept out; empty: none.
  /// Offences that are proven, by what a host has signed, after which it is banned; 0: never.
  std::uint64_t ban_after = 0;
  std::size_t peers_max = 0;  ///< Hosts that are connected at a time; 0: all.
  /// Bytes that a host spends on moving tensors, besides those in use; 0: by the model's size.
  std::size_t buffer_max = 0;
  std::size_t minimum = 0;  ///< The fewest hosts with training nodes that a round needs.
  /// The hosts that take over the root of a tree if its host fails, by name.
  std::vector<std::string> backup_roots{};
  defaulted<bool> agree_on_model{};  ///< The run ends with a `run_result::swarm_model`.
  defaulted<bool> through_root{};    ///< The hosts of a star connect only to the root's host.
  defaulted<host_rule> continue_with = defaulted<host_rule>::unset(host_rule::quorum);
  defaulted<bool> sparse{};  ///< A host connects only to its nodes' neighbours and a few others.

  [[nodiscard]] bool needs_majority() const { return continue_with == host_rule::majority; }
};

/// What differential privacy hides.
enum class privacy_unit : unsigned char {
  row,     ///< One training example, by noise on every gradient.
  member,  ///< All data of one node, by noise on the sum of the updates.
};

/// Differential privacy; see docs/guides/privacy.md. All of it is public.
struct privacy_options {
  double epsilon = 0;  ///< The budget; 0: the run is not private.
  double delta = 1e-5;
  privacy_unit unit = privacy_unit::row;
  double clip = 1;              ///< Of each gradient of a row, or the first of a whole update.
  double sample_rate = 0.02;    ///< row: the probability that a row is in a batch.
  std::uint64_t rows = 0;       ///< row: declared for each node; 0: a noisy count.
  double noise_multiplier = 0;  ///< 0: the smallest that keeps the planned steps in the budget.
  bool shared_noise = false;    ///< row: the members of a secure sum each add a part of the noise.
  double clip_quantile = 0.5;   ///< member: `clip` follows this quantile of the norms; 0: fixed.
  bool public_test_set = false;
  bool danger_seeded_noise = false;  ///< The noise follows from the seed, so nothing is private.
  std::filesystem::path ledger{};    ///< Empty: beside the host key or the checkpoint, if any.
  std::vector<std::string> classes{};
  std::vector<dataset::declared_column> columns{};
  /// What the swarm file says, even where it repeats the defaults.
  enum class mention : unsigned char { nothing, section, keys_without_epsilon };
  mention mentioned = mention::nothing;

  [[nodiscard]] bool enabled() const { return epsilon > 0; }
  [[nodiscard]] bool protects_rows() const { return enabled() && unit == privacy_unit::row; }
  [[nodiscard]] bool protects_members() const { return enabled() && unit == privacy_unit::member; }
  /// Whether the held-out examples must not influence anything that leaves the process.
  [[nodiscard]] bool hides_test_set() const { return enabled() && !public_test_set; }
};

/// Tooling for regulated data; see docs/guides/compliance.md.
struct compliance_options {
  bool encrypt = false;                ///< Every file that the run writes is a sealed file.
  std::filesystem::path key{};         ///< The key file that `encrypt` uses.
  std::filesystem::path passphrase{};  ///< Instead of `key`: a file with a passphrase.
  bool log_access = false;             ///< The audit log records each use of the data.
  std::size_t retention_days = 0;      ///< The run's files expire after this; 0: never.
};

/// A federated program that runs instead of training; see docs/guides/program-sites.md. Its tables
/// are those of `data` and of the hosts. Paths are each machine's own.
struct program_options {
  std::filesystem::path file{};       ///< The compiled program.
  std::string hash{};                 ///< Of the file, in hexadecimal; empty: that of `file`.
  std::filesystem::path policy{};     ///< Of the sites in this process; empty: the default policy.
  std::filesystem::path approvals{};  ///< A host's folder of approvals; empty: beside its key.
  std::filesystem::path log{};        ///< Where sites log what they send; empty: the default.
  double noise = 0;  ///< Standard deviation that each site adds to each number of a sum.

  [[nodiscard]] bool enabled() const { return !file.empty() || !hash.empty(); }
};

/// A kind that the program has added, in the place of the library's; see `extensions`.
struct own_choice {
  std::string name;
  std::any settings;
};

/// A Python script that calls `starling.attach`, and runs once for each node.
struct script_options {
  std::filesystem::path file{};  ///< Empty: there is none.
  std::string python{};          ///< Empty: that of the package, or else python3.
  std::size_t ranks = 1;
  /// One for all nodes of this process, or one for each equal group of them.
  std::vector<std::filesystem::path> data{};
  std::vector<std::string> config{};                                ///< KEY=VALUE.
  std::chrono::microseconds answer_within = std::chrono::hours(1);  ///< 0: no limit.
  bool adapters_only = false;
  bool train = true;
  bool steps_given =
      false;  ///< The swarm file sets `strategy.local_steps`, if only to its default.
  /// `file` is run as this module, such as "project.train". Without `file`, it is looked for in the
  /// working directory.
  std::string module{};
  std::vector<std::string> arguments{};
  std::filesystem::path output{};  ///< Has the nodes' own folders. Empty: the working directory.
  bool divide_gpus = true;
  defaulted<bool> share_attached{};

  [[nodiscard]] bool enabled() const { return !file.empty() || !module.empty(); }
};

/// A model that is split over several nodes; see docs/guides/split.md.
struct split_options {
  std::size_t parts = 1;  ///< So many consecutive nodes hold one replica.
  /// The blocks of each part; none: chosen by the hosts' speed and memory.
  std::optional<std::vector<std::size_t>> blocks{};
  std::string compression = "none";  ///< Of activations and their gradients.
  bool train = true;                 ///< False: one round, which only evaluates.
  std::string prompt{};              ///< Continued after the last round; empty: nothing is.
  std::size_t tokens = 64;           ///< That are generated at most.
  double temperature = 1;

  [[nodiscard]] bool enabled() const { return parts > 1; }
};

/// A search with one population, whose points all nodes evaluate; see docs/guides/optimizing.md.
struct search_options {
  /// None: only if another member here, or `objective::process`, needs it. Else each node has a
  /// population of its own.
  std::optional<bool> shared{};
  std::vector<objective::variable> variables{};  ///< Empty: the objective's own box.
  std::vector<std::string> constraints{};        ///< The names of its further outputs.
  std::uint64_t evaluations = 0;                 ///< The budget of calls; 0: there is none.
  std::chrono::microseconds time_limit{};        ///< Of one call; 0: there is none.
  std::optional<double> target{};                ///< Any search ends at this value or below.
};

/// Which defaults the keys get that nobody has set. Only what was stored has an earlier set.
enum class default_set : unsigned char {
  current,
  stored,     ///< Of a file, program or plan that named no edition, up to release 0.5.0.
  edition_2,  ///< Of one that named edition 2 in release 0.5.0.
};

/// The retired key by which hosts compare whether running statistics have two words in a sum.
inline constexpr const char* wide_statistics_path = "secure_aggregation.wide_statistics";

struct applied_default {
  std::string key, before, value;
};

/// What the user has set, and what is a default; see deploy/config/defaults.hpp.
struct default_options {
  default_set set = default_set::current;
  /// Tells what release 0.5.0 made of the same file or program; 0: it names none.
  unsigned named_edition = 0;
  std::vector<std::string> stated_keys{};
  /// Those that a program has given as structs, where a stated base value looks like no value. An
  /// empty name stands for all sections.
  std::vector<std::string> stated_sections{std::string()};
  std::vector<applied_default> applied{};
  std::map<std::string, std::string> retired{};  ///< The values of retired keys, for hashes.
  /// The program has named no optimizer, and `default_set::stored` takes a particle swarm.
  bool had_particle_swarm = false;
};

/// What a run takes over from the checkpoint or the model that it continues. None of it is a key.
struct held_out_options {
  bool by_position = false;  ///< Arrays, pictures and texts are split as up to release 0.5.0.
  /// Such a release has begun this very run, whose figures stay those of the same examples.
  bool is_stored_run = false;
  std::optional<std::uint64_t> seed{};  ///< Of the keyed hash; none: the swarm's.
};

struct swarm_options {
  std::string name = "swarm";
  std::size_t nodes = 10;
  std::uint64_t seed = 7;
  topology::options topology = topology::gossip{};
  round_options rounds;
  model::options model = model::mlp{{784, 128, 10}};
  strategy::options strategy = strategy::sgd{};
  objective::options objective = objective::none{};
  dataset::options data = dataset::digits{};
  partition::options partition = partition::iid{};
  aggregation_options aggregation;
  coordination_options coordination;
  adversary_options adversaries;
  fault_options faults;
  population_options population;
  checkpoint_options checkpoint;
  link::emulation emulate;
  evaluation_options evaluation;
  supervision_options supervision;
  heartbeat_options heartbeat;
  hosts_options hosts;
  /// By section of the swarm file: model, strategy, objective, data, environment or topology. A
  /// rule of the program's own is `rule::registered`.
  std::map<std::string, own_choice> own{};
  server_options server{};
  exchange_options exchange{};
  radio_options radio{};
  /// Set for a run that resumes from a checkpoint written when a site's file name seeded its split.
  bool split_by_file_name = false;
  secure_aggregation_options secure_aggregation{};
  privacy_options privacy{};
  compliance_options compliance{};
  program_options program{};
  environment::options environment{};
  /// The swarm file that these options were read from, which no output may replace; or empty.
  std::filesystem::path source_file{};
  /// `objective.start`: a point of the search space to begin with; empty: all are drawn.
  std::vector<double> start_point{};
  script_options script{};
  std::string data_name{};  ///< `data.name`: the sites' data set, in a file for a federation.
  split_options split{};
  default_options defaults{};
  search_options search{};
  std::string starting_model{};  ///< The hash of the model that the run must start from, if any.
  held_out_options held_out{};

  [[nodiscard]] bool needs_shared_search() const {
    return std::holds_alternative<objective::process>(objective) || !search.variables.empty() ||
           !search.constraints.empty() || search.evaluations > 0 || search.time_limit.count() > 0;
  }
  [[nodiscard]] bool has_shared_search() const {
    return search.shared.value_or(false) || needs_shared_search();
  }
  /// Each round of a shared search takes an evaluation, so its budget limits the rounds too.
  [[nodiscard]] std::uint64_t last_round() const {
    return search.evaluations > 0 && search.evaluations < rounds.max ? search.evaluations
                                                                     : rounds.max;
  }

  /// With member privacy a checkpoint holds state without noise, so it gets a key if it has none.
  [[nodiscard]] bool seals_checkpoints() const {
    return !checkpoint.key.empty() || !checkpoint.passphrase.empty() || compliance.encrypt ||
           (privacy.protects_members() && !privacy.danger_seeded_noise);
  }

  /// Whether emulated work or emulated links take time.
  [[nodiscard]] bool emulates_delays() const {
    return (faults.work + emulate.latency + emulate.jitter).count() > 0 ||
           emulate.bandwidth_bits_per_second > 0;
  }
};

}  // namespace starling

namespace starling::actors {

// Where the simulated adversaries are. Only attacks and reports may ask: no decision of a run does.

inline constexpr std::uint64_t falsely_claimed_examples = 1'000'000'000;
inline constexpr float falsely_claimed_value = 1e6F;

/// The position of `node` in the order that has the honest nodes first, then the adversaries.
std::size_t place_among_nodes(const swarm_options& options, messages::node_id node);
/// The inverse of `place_among_nodes`.
messages::node_id node_at_place(const swarm_options& options, std::size_t place);

/// The first key whose value needs a population in each node; null if there is none.
const char* key_for_islands(const swarm_options& options);

bool is_adversary(const swarm_options& options, messages::node_id member);
bool claims_falsely(const swarm_options& options, messages::node_id member, false_claim what,
                    messages::round_number round);

}  // namespace starling::actors
