#include <limits>

#include "deploy/config/key.hpp"
#include "deploy/config/key_registry.hpp"
#include "deploy/config/keys/bounds.hpp"
#include "deploy/config/retired_keys.hpp"

// The swarm, its topology, its rounds and its links.

namespace starling::deploy {
namespace {

void add_swarm(std::vector<key>& all) {
  all.push_back(make_key({"swarm.name", set_by::request, hold::all_hosts, scope::programs_too},
                         text(64, false), "The name of the swarm in reports and metrics.",
                         [](auto& o) { return &o.name; }));
  all.push_back(make_key({"swarm.nodes", set_by::anybody, hold::all_hosts, scope::programs_too},
                         whole<std::size_t>(1, nodes_max), "The number of nodes.",
                         [](auto& o) { return &o.nodes; }));
  all.push_back(make_key({"swarm.seed", set_by::anybody, hold::all_hosts, scope::programs_too},
                         whole<std::uint64_t>(0, std::numeric_limits<std::uint64_t>::max()),
                         "The random seed. All randomness in a run derives from it.",
                         [](auto& o) { return &o.seed; }));
  all.push_back(make_key({"swarm.starting_model", set_by::file, hold::free, scope::training},
                         text(64, true),
                         "The hash of the model that `--start-from` must name. A run writes it "
                         "into the `swarm.yaml` of its folder.",
                         [](auto& o) { return &o.starting_model; }));
  all.push_back(edition_key());
}

void add_topology(std::vector<key>& all) {
  constexpr auto member = &swarm_options::topology;
  all.push_back(choice_key<topology::options>(
      {"topology.kind", set_by::anybody, hold::all_hosts, scope::programs_too},
      "The communication graph.", [](swarm_options& o) { return &o.topology; },
      kind<topology::gossip>{"gossip",
                             "in each round, every node sends to `fanout` randomly sampled nodes"},
      kind<topology::ring>{"ring", "every node sends to its two neighbours on a ring"},
      kind<topology::mesh>{"mesh", "fully connected: every node sends to every other node"},
      kind<topology::star>{"star", "all nodes send to one aggregator"},
      kind<topology::hierarchical>{"hierarchical",
                                   "a tree of aggregators with the nodes as leaves"},
      kind<topology::torus>{"torus",
                            "a grid that wraps around at its edges, with four neighbours per node"},
      kind<topology::hypercube>{
          "hypercube",
          "neighbours' numbers differ in one bit; the number of nodes must be a power of two"},
      kind<topology::regular>{"regular",
                              "a connected random graph with `degree` neighbours per node"},
      kind<topology::edges>{"edges", "a graph read from an edge list"},
      kind<topology::pairs>{"pairs", "the nodes are paired at random in each round"}));
  all.push_back(
      held_key({"topology.fanout", set_by::anybody, hold::all_hosts, scope::training},
               whole<std::size_t>(1, 1'000'000),
               "The number of nodes that each node sends to per round. It must be less than "
               "`swarm.nodes`; with one or two nodes, the default means all other nodes.",
               member, [](auto& t) -> decltype(&t.fanout) { return &t.fanout; }));
  all.push_back(held_key(
      {"topology.neighbours", set_by::anybody, hold::free, scope::training},
      whole<std::size_t>(0, 1'000),
      "The targets of each round are drawn from this even number of fixed neighbours. 0 "
      "draws them from all nodes.",
      member, [](auto& t) -> decltype(value_in(t.neighbours)) { return value_in(t.neighbours); }));
  all.push_back(held_key({"topology.pull", set_by::anybody, hold::all_hosts, scope::training},
                         flag(), "Push-pull gossip: each receiver replies with its own update.",
                         member, [](auto& t) -> decltype(&t.pull) { return &t.pull; }));
  all.push_back(held_key({"topology.adaptive", set_by::anybody, hold::all_hosts, scope::training},
                         flag(),
                         "In asynchronous rounds, a node samples new targets only after a round "
                         "that did not improve its score.",
                         member, [](auto& t) -> decltype(&t.adaptive) { return &t.adaptive; }));
  all.push_back(held_key({"topology.layers", set_by::anybody, hold::all_hosts, scope::training},
                         whole<std::size_t>(1, 16), "The depth of the tree of aggregators.", member,
                         [](auto& t) -> decltype(&t.layers) { return &t.layers; }));
  all.push_back(held_key({"topology.branching", set_by::anybody, hold::all_hosts, scope::training},
                         whole<std::size_t>(0, 1'000'000),
                         "The maximum number of children per aggregator. 0 picks the smallest "
                         "number that reaches all nodes.",
                         member, [](auto& t) -> decltype(&t.branching) { return &t.branching; }));
  all.push_back(held_key({"topology.rows", set_by::anybody, hold::all_hosts, scope::training},
                         whole<std::size_t>(0, nodes_max),
                         "The number of rows; rows × columns must equal the number of nodes. 0 "
                         "picks the grid closest to a square.",
                         member, [](auto& t) -> decltype(&t.rows) { return &t.rows; }));
  all.push_back(held_key({"topology.columns", set_by::anybody, hold::all_hosts, scope::training},
                         whole<std::size_t>(0, nodes_max),
                         "The number of columns. 0 picks the grid closest to a square.", member,
                         [](auto& t) -> decltype(&t.columns) { return &t.columns; }));
  all.push_back(held_key({"topology.degree", set_by::anybody, hold::all_hosts, scope::training},
                         whole<std::size_t>(1, 1'000'000),
                         "The number of neighbours per node; nodes × degree must be even.", member,
                         [](auto& t) -> decltype(&t.degree) { return &t.degree; }));
  all.push_back(held_key({"topology.file", set_by::file, hold::on_resume, scope::training}, path(),
                         "The edge list, with two nodes per line; see topology.md.", member,
                         [](auto& t) -> decltype(&t.file) { return &t.file; }));
  all.back().required = true;
}

key work_max_key() {
  return make_key({"rounds.work_max", set_by::anybody, hold::free, scope::training},
                  duration(std::chrono::seconds(1)),
                  "Without `deadline`: how long a round waits for another host that reports that "
                  "it is working or transferring. After that, its nodes count as silent.",
                  [](auto& o) { return &o.rounds.work_max; });
}

key wait_for_emulation_key() {
  return retired_optional_switch(
      {"rounds.wait_for_emulation", set_by::request, hold::free, scope::training});
}

void add_round_closing(std::vector<key>& all) {
  all.push_back(make_key({"rounds.max", set_by::anybody, hold::free, scope::training},
                         whole<std::uint64_t>(1, count_max), "The maximum number of rounds.",
                         [](auto& o) { return &o.rounds.max; }));
  all.push_back(make_key({"rounds.mode", set_by::anybody, hold::all_hosts, scope::training},
                         one_of<round_mode>({{"synchronous", round_mode::synchronous},
                                             {"semi_synchronous", round_mode::semi_synchronous},
                                             {"asynchronous", round_mode::asynchronous}}),
                         "When a round closes. `synchronous` waits for the quorum or the deadline; "
                         "`semi_synchronous` adapts the deadline to recent arrival times; "
                         "`asynchronous` never waits and gives stale updates less weight.",
                         [](auto& o) { return &o.rounds.mode; }));
  all.push_back(make_key(
      {"rounds.quorum", set_by::anybody, hold::on_resume, scope::training},
      real<double>({0, 1, true}),
      "The fraction of the expected updates, including the node's own, that closes a round. "
      "Unless this key is set, a round waits for all until its last deadline, and then goes on "
      "without up to `aggregation.byzantine` silent nodes.",
      [](auto& o) { return &o.rounds.quorum; }));
  all.push_back(make_key(
      {"rounds.deadline", set_by::anybody, hold::on_resume, scope::programs_too},
      duration(std::chrono::microseconds(0)),
      "How long a round waits for its quorum; `0s` waits indefinitely. Unless this key is set, the "
      "deadline does not expire while a node trains, or while a host transfers a model.",
      [](auto& o) { return &o.rounds.deadline; }));
  all.push_back(make_key(
      {"rounds.deadlines_missed_max", set_by::anybody, hold::on_resume, scope::training},
      whole<std::uint64_t>(1, count_max),
      "The number of consecutive missed deadlines after which the run fails for lack of a quorum.",
      [](auto& o) { return &o.rounds.deadlines_missed_max; }));
  all.push_back(work_max_key());
  all.push_back(wait_for_emulation_key());
  all.push_back(
      make_key({"rounds.sample", set_by::anybody, hold::all_hosts, scope::training},
               real<double>({0, 1, true}),
               "Client sampling: the fraction of the nodes that takes part in each round.",
               [](auto& o) { return &o.rounds.sample; }));
  all.push_back(make_key(
      {"rounds.until_loss_below", set_by::anybody, hold::free, scope::training},
      real<double>({-std::numeric_limits<double>::max(), std::numeric_limits<double>::max()}),
      "The run stops when the loss falls below this value. 0 disables the check.",
      [](auto& o) { return &o.rounds.until_loss_below; }));
  all.push_back(make_key(
      {"rounds.until_accuracy", set_by::anybody, hold::free, scope::training}, fraction<double>(),
      "The run stops when the accuracy reaches this value. 0 disables the check.",
      [](auto& o) { return &o.rounds.until_accuracy; }));
  for (auto& more : if_present(module_keys().until_return)) all.push_back(std::move(more));
  all.push_back(
      make_key({"rounds.patience", set_by::anybody, hold::free, scope::training},
               whole<std::uint64_t>(0, count_max),
               "Early stopping: the run stops after this many evaluations without a lower loss, "
               "and returns the best model instead of the last. 0 disables it.",
               [](auto& o) { return &o.rounds.patience; }));
  all.push_back(
      make_key({"rounds.min_delta", set_by::anybody, hold::free, scope::training},
               real<double>({0, std::numeric_limits<double>::max()}),
               "Early stopping: the loss must fall by more than this to count as an improvement.",
               [](auto& o) { return &o.rounds.min_delta; }));
  all.push_back(make_key({"rounds.monitor", set_by::anybody, hold::all_hosts, scope::training},
                         text(128, false),
                         "Early stopping: the figure to follow in place of the loss. It is "
                         "`accuracy`, or a metric of the script's or the clients' evaluation.",
                         [](auto& o) { return &o.rounds.monitor; }));
  all.push_back(make_key({"rounds.monitor_mode", set_by::anybody, hold::all_hosts, scope::training},
                         one_of<monitor_mode>({{"auto", monitor_mode::automatic},
                                               {"min", monitor_mode::min},
                                               {"max", monitor_mode::max}}),
                         "Whether lower or higher values of `monitor` are better. `auto` knows "
                         "only `loss` and `accuracy`.",
                         [](auto& o) { return &o.rounds.monitor_mode; }));
}

void add_round_modes(std::vector<key>& all) {
  all.push_back(
      make_key({"rounds.staleness_max", set_by::anybody, hold::on_resume, scope::training},
               whole<std::uint64_t>(0, count_max),
               "Asynchronous rounds: updates that are more than this many rounds old are rejected.",
               [](auto& o) { return &o.rounds.staleness_max; }));
  all.push_back(
      make_key({"rounds.staleness_exponent", set_by::anybody, hold::on_resume, scope::training},
               real<double>({0, 100}),
               "Asynchronous rounds: an update has the weight (1 + staleness)^-exponent.",
               [](auto& o) { return &o.rounds.staleness_exponent; }));
  all.push_back(make_key({"rounds.buffer", set_by::anybody, hold::on_resume, scope::training},
                         whole<std::size_t>(1, 1'000'000),
                         "Asynchronous star: the number of updates per aggregation.",
                         [](auto& o) { return &o.rounds.buffer; }));
  all.push_back(make_key({"rounds.mixing", set_by::anybody, hold::on_resume, scope::training},
                         real<double>({0, 1, true}),
                         "Asynchronous star: the weight of the aggregate in the next model.",
                         [](auto& o) { return &o.rounds.mixing; }));
  all.push_back(
      make_key({"rounds.deadline_deviations", set_by::anybody, hold::on_resume, scope::training},
               real<double>({0, 1000}),
               "Semi-synchronous rounds: the deadline is the median of recent arrival "
               "times plus this many median absolute deviations.",
               [](auto& o) { return &o.rounds.deadline_deviations; }));
  all.push_back(make_key(
      {"rounds.fedbuff", set_by::anybody, hold::on_resume, scope::training}, flag(),
      "Asynchronous star: use FedBuff, in which no node waits. Each update counts as a round, "
      "updates from `buffer` nodes make one server step, and staleness is counted in server steps.",
      [](auto& o) { return &o.rounds.fedbuff; }));
}

value<std::vector<link::partition>> partitions() {
  const auto moment = duration(std::chrono::microseconds(0));
  const auto members = list(whole<messages::node_id>(0, 4'294'967'295U), 1, document_nodes_max);
  return list(record<link::partition>(
                  {part("start", moment, &link::partition::start,
                        "The time at which the network partition begins."),
                   part("end", moment, &link::partition::end, "The time at which it ends."),
                   part("groups", list(members, 1, 10'000), &link::partition::groups,
                        "Groups of node numbers. No message passes between two groups.")},
                  [](const link::partition& p) -> std::string {
                    return p.end > p.start ? "" : "the end does not come after the start";
                  }),
              0, 1'000);
}

void add_links(std::vector<key>& all) {
  all.push_back(described({"links.kind", set_by::request, hold::on_resume, scope::programs_too},
                          "word", "in_process", "The transport between nodes."));
  const value<std::size_t> only = one_of<std::size_t>({{"in_process", 0}});
  all.back().alternatives = {{"in_process", "messages are passed in memory, without copying"}};
  all.back().read = [only](const node& from, const std::filesystem::path& folder, swarm_options&) {
    std::size_t index = 0;
    return only.read(from, folder, index);
  };
  all.back().write = [](const swarm_options&) { return std::optional<std::string>("in_process"); };
  all.push_back(
      make_key({"links.emulate.loss", set_by::request, hold::on_resume, scope::programs_too},
               fraction<double>(), "The probability that a message is lost.",
               [](auto& o) { return &o.emulate.loss; }));
  all.push_back(
      make_key({"links.emulate.duplicate", set_by::request, hold::on_resume, scope::programs_too},
               fraction<double>(), "The probability that a message is delivered twice.",
               [](auto& o) { return &o.emulate.duplicate; }));
  all.push_back(make_key(
      {"links.emulate.reorder", set_by::request, hold::on_resume, scope::programs_too},
      fraction<double>(), "The probability that a message is delayed and arrives out of order.",
      [](auto& o) { return &o.emulate.reorder; }));
  all.push_back(
      make_key({"links.emulate.latency", set_by::request, hold::on_resume, scope::programs_too},
               duration(std::chrono::microseconds(0)), "The one-way delay of a message.",
               [](auto& o) { return &o.emulate.latency; }));
  all.push_back(
      make_key({"links.emulate.jitter", set_by::request, hold::on_resume, scope::programs_too},
               duration(std::chrono::microseconds(0)),
               "The maximum variation of the latency, in either direction.",
               [](auto& o) { return &o.emulate.jitter; }));
  all.push_back(
      make_key({"links.emulate.bandwidth", set_by::request, hold::on_resume, scope::programs_too},
               rate(), "The bandwidth of each link. `0bit/s` means unlimited.",
               [](auto& o) { return &o.emulate.bandwidth_bits_per_second; }));
  all.push_back(
      make_key({"links.emulate.partitions", set_by::request, hold::on_resume, scope::programs_too},
               partitions(), "Scheduled network partitions.",
               [](auto& o) { return &o.emulate.partitions; }));
}

}  // namespace

std::vector<key> swarm_keys() {
  std::vector<key> all;
  add_swarm(all);
  add_topology(all);
  add_round_closing(all);
  add_round_modes(all);
  return all;
}

std::vector<key> link_keys() {
  std::vector<key> all;
  add_links(all);
  return all;
}

}  // namespace starling::deploy
