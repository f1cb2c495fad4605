#include <array>
#include "deploy/config/key.hpp"
#include "deploy/config/key_registry.hpp"
#include "deploy/config/keys/bounds.hpp"
#include "deploy/config/keys/table_column.hpp"
#include "deploy/config/retired_keys.hpp"

// The processes of a swarm that spans several.

namespace starling::deploy {
namespace {

value<std::vector<host_options>> hosts() {
  auto peer = part("peer", text(1000, true), &host_options::peer,
                   "The host's peer ID, as printed by `starling keygen`. `invited by NAME, NAME` "
                   "makes the entry a guest slot, open to a guest with a ticket from these hosts.");
  peer.required = false;
  auto address = part("address", text(255, true), &host_options::address,
                      "The address at which other hosts reach it: HOST:PORT over CAF, or a channel "
                      "such as `udp://HOST:PORT`. With a membership address it may be empty; the "
                      "host then announces its own.");
  address.required = false;
  auto membership =
      part("membership", text(63, true), &host_options::membership,
           "The UDP HOST:PORT of the membership protocol, which detects failures. Either all hosts "
           "have one or none does. With a beacon, `0.0.0.0:0` is enough.");
  membership.required = false;
  auto role =
      part("role",
           one_of<host_role>({{"contributor", host_role::contributor},
                              {"aggregator", host_role::aggregator},
                              {"coordinator", host_role::coordinator},
                              {"gateway", host_role::gateway},
                              {"observer", host_role::observer}}),
           &host_options::role,
           "A `contributor` runs nodes that train. An `aggregator` runs aggregators below the root "
           "of a tree, and the `coordinator` runs the root. A `gateway` is an aggregator that is "
           "also the relay host of some leaf hosts. An `observer` only receives updates.");
  role.required = false;
  auto gateway =
      part("gateway", text(64, true), &host_options::gateway,
           "The relay host (role `gateway`) that is this host's only connection, for leaf hosts "
           "that cannot run CAF or reach other hosts. If empty, it connects to all hosts.");
  gateway.required = false;
  auto data = part("data", path(true), &host_options::data,
                   "The host's own table, which no other host reads. If empty, it comes from "
                   "`data.path` with `{host}`, or from `starling node --data`.");
  data.required = false;
  auto columns = part("columns", list(column(), 0, 1'000), &host_options::columns,
                      "Like `data.columns`, for this host's table. For example, `[height: 0.01]` "
                      "converts centimetres if the other hosts use metres.");
  columns.required = false;
  static constexpr std::array<quantity::unit, 5> units{
      {{"B", 1}, {"MB", 1'000'000}, {"MiB", 1 << 20}, {"GB", 1'000'000'000}, {"GiB", 1 << 30}}};
  static constexpr quantity sizes{"size", units, "", std::int64_t{1} << 50U};
  const value<std::uint64_t> size{
      "size", "such as 512MiB or 4GiB",
      [](const node& from, const std::filesystem::path&, std::uint64_t& into) {
        std::int64_t bytes = 0;
        auto wrong = read_quantity_node(from, sizes, 1, bytes);
        into = static_cast<std::uint64_t>(bytes);
        return wrong;
      },
      [](const std::uint64_t& bytes) {
        return print_quantity(static_cast<std::int64_t>(bytes), sizes);
      }};
  auto memory = part("memory", size, &host_options::memory,
                     "The memory that the host may use. Without it, the host uses what is "
                     "available to its process.");
  memory.required = false;
  auto nodes = part("nodes", whole<std::size_t>(0, 10'000'000), &host_options::nodes,
                    "The number of nodes that the host runs; without it, one.");
  nodes.required = false;
  return list(record<host_options>(
                  {part("name", text(64, false), &host_options::name, "The name of the host."),
                   address, nodes, peer, membership, role, gateway, data, columns, memory},
                  [](const host_options&) { return std::string(); }),
              0, 1000);
}

void add_host_timeouts(std::vector<key>& all) {
  const auto any = std::chrono::microseconds(1);
  all.push_back(make_key({"hosts.start_within", set_by::file, hold::free, scope::programs_too},
                         duration(any),
                         "How long a host waits for all other hosts before the first round. After "
                         "that, a quorum is enough.",
                         [](auto& o) { return &o.hosts.start_within; }));
  all.push_back(make_key({"hosts.finish_within", set_by::file, hold::free, scope::programs_too},
                         duration(any),
                         "How long a host that has finished keeps responding to the others.",
                         [](auto& o) { return &o.hosts.finish_within; }));
  all.push_back(make_key(
      {"hosts.return_within", set_by::plan, hold::free, scope::programs_too}, duration(any),
      "How long a host waits for lost hosts to return when the remaining hosts have at "
      "most half of the nodes, or too few for the aggregation rule. The run then ends "
      "with the result so far.",
      [](auto& o) { return value_in(o.hosts.return_within); }));
  all.push_back(make_key({"hosts.heartbeat", set_by::file, hold::free, scope::programs_too},
                         duration(std::chrono::milliseconds(10)),
                         "The interval between heartbeats on a connection.",
                         [](auto& o) { return &o.hosts.heartbeat; }));
  all.push_back(make_key({"hosts.silence_max", set_by::file, hold::free, scope::programs_too},
                         duration(std::chrono::milliseconds(20)),
                         "A connection is closed after it has been silent for this long.",
                         [](auto& o) { return &o.hosts.silence_max; }));
}

void add_host_transport(std::vector<key>& all) {
  all.push_back(make_key(
      {"hosts.queue_max", set_by::file, hold::free, scope::programs_too},
      whole<std::size_t>(1 << 20, std::size_t{1} << 40U),
      "The size of the send queue for each host, in bytes. It is raised if the model needs more.",
      [](auto& o) { return &o.hosts.queue_max; }));
  all.push_back(make_key(
      {"hosts.buffer_max", set_by::file, hold::free, scope::training},
      whole<std::size_t>(0, std::size_t{1} << 40U),
      "The memory that a host uses for data in transit, cached tensors and reusable buffers, in "
      "bytes. 0 chooses it from the model's size.",
      [](auto& o) { return &o.hosts.buffer_max; }));
  all.push_back(
      make_key({"hosts.compression", set_by::file, hold::free, scope::training}, text(63, false),
               "Compression of tensors between hosts: `none`, `auto`, or a chain such as "
               "`delta+int8` or `delta+top_k:0.05+fp16`. `auto` quantises when the link is slow.",
               [](auto& o) { return &o.hosts.compression; }));
  all.push_back(make_key({"hosts.bandwidth", set_by::file, hold::free, scope::training}, rate(),
                         "The bandwidth between two machines, used by `compression: auto`.",
                         [](auto& o) { return &o.hosts.bandwidth_bits_per_second; }));
  all.push_back(make_key({"hosts.beacon", set_by::file, hold::free, scope::programs_too},
                         text(255, true),
                         "The address for host discovery: ADDRESS:PORT of a multicast group or "
                         "broadcast address, or HOST:PORT of a `starling rendezvous` server, which "
                         "also works across networks. If empty, discovery is off.",
                         [](auto& o) { return &o.hosts.beacon; }));
  using transports::route_policy;
  all.push_back(make_key({"hosts.policy", set_by::file, hold::free, scope::programs_too},
                         one_of<route_policy>({{"order", route_policy::order},
                                               {"latency", route_policy::latency},
                                               {"reliability", route_policy::reliability},
                                               {"power", route_policy::power}}),
                         "How to choose a route when a host has several addresses: the first that "
                         "works, the lowest latency, the most reliable, or the lowest power cost.",
                         [](auto& o) { return &o.hosts.policy; }));
  all.push_back(make_key({"hosts.ask_gateway", set_by::file, hold::free, scope::programs_too},
                         flag(),
                         "Whether a host with a `nat://` address requests a port mapping from its "
                         "NAT router, by NAT-PMP or UPnP.",
                         [](auto& o) { return &o.hosts.ask_gateway; }));
}

}  // namespace

std::vector<key> host_keys() {
  std::vector<key> all;
  all.push_back(make_key({"hosts.list", set_by::file, hold::free, scope::programs_too}, hosts(),
                         "The hosts. Nodes are numbered in this order. If the list is empty, one "
                         "process runs all nodes.",
                         [](auto& o) { return &o.hosts.list; }));
  all.push_back(make_key({"hosts.minimum", set_by::file, hold::free, scope::programs_too},
                         whole<std::size_t>(0, 1000),
                         "The fewest sites (hosts with nodes that train) that may train. With "
                         "fewer, the run waits for `return_within`, and then fails.",
                         [](auto& o) { return &o.hosts.minimum; }));
  all.push_back(
      make_key({"hosts.backup_roots", set_by::file, hold::free, scope::programs_too},
               list(text(64, false), 0, 8),
               "The hosts that may take over the root of a star or hierarchy if its host fails. "
               "They are trusted like the root. Every round then needs a majority of the hosts.",
               [](auto& o) { return &o.hosts.backup_roots; }));
  all.push_back(make_key(
      {"hosts.agree_on_model", set_by::plan, hold::free, scope::training}, flag(),
      "End with one model for the whole swarm, and pool the hosts' figures of it unless privacy or "
      "secure aggregation hides them. In gossip and rings, every host receives the final models of "
      "all nodes.",
      [](auto& o) { return value_in(o.hosts.agree_on_model); }));
  all.push_back(retired_optional_switch(
      {"hosts.prefer_swarm_model", set_by::file, hold::free, scope::training}));
  all.push_back(
      make_key({"hosts.through_root", set_by::file, hold::free, scope::training}, flag(),
               "In a star, each host connects only to the root's host, and not to all others.",
               [](auto& o) { return value_in(o.hosts.through_root); }));
  all.push_back(make_key(
      {"hosts.continue_with", set_by::plan, hold::free, scope::training},
      one_of<host_rule>({{"quorum", host_rule::quorum}, {"majority", host_rule::majority}}),
      "Which hosts a run needs. `majority`: to start, resume and continue, a majority of the "
      "listed "
      "hosts, `minimum`, and what the aggregation rule needs; no round waits for a closed "
      "connection, and the list can change during a run. `quorum`: `rounds.quorum` of the nodes to "
      "start, and then most of those that have not left.",
      [](auto& o) { return value_in(o.hosts.continue_with); }));
  all.push_back(make_key(
      {"hosts.sparse", set_by::file, hold::free, scope::training}, flag(),
      "Each host connects only to the hosts of its nodes' neighbours and to ten others at most. It "
      "needs `continue_with: majority`, and a fixed graph or `topology.neighbours`.",
      [](auto& o) { return value_in(o.hosts.sparse); }));
  add_host_timeouts(all);
  add_host_transport(all);
  all.push_back(
      make_key({"hosts.keep_majority", set_by::file, hold::free, scope::training}, flag(),
               "Whether a host pauses while it sees at most half of the hosts. This prevents a "
               "split brain, in which both sides of a network partition continue.",
               [](auto& o) { return &o.hosts.keep_majority; }));
  all.push_back(make_key({"hosts.bans", set_by::file, hold::free, scope::programs_too}, path(true),
                         "The list of banned peers, as written by `starling ban`. It is reloaded "
                         "when it changes. If empty, it is `swarm.bans` next to `swarm.yaml`.",
                         [](auto& o) { return &o.hosts.bans; }));
  all.push_back(make_key({"hosts.ban_after", set_by::file, hold::free, scope::programs_too},
                         whole<std::uint64_t>(0, count_max),
                         "The number of proofs of Byzantine behaviour or protocol violations after "
                         "which a host is banned. 0 disables automatic bans.",
                         [](auto& o) { return &o.hosts.ban_after; }));
  all.push_back(
      make_key({"hosts.peers_max", set_by::file, hold::free, scope::training},
               whole<std::size_t>(0, nodes_max),
               "The maximum number of other hosts that are connected at a time. 0 means all.",
               [](auto& o) { return &o.hosts.peers_max; }));
  return all;
}

void register_network(key_registry& into) {
  into.hosts = host_keys;
}

}  // namespace starling::deploy
