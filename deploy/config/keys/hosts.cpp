#include "deploy/config/key.hpp"
#include "deploy/config/keys/bounds.hpp"
#include "deploy/config/keys/table_column.hpp"

// The processes of a swarm that spans several.

namespace starling::deploy {
namespace {

value<std::vector<host_options>> hosts() {
  auto peer =
      part("peer", text(1000, true), &host_options::peer,
           "Its peer id, as `starling keygen` prints it; or `invited by NAME, NAME`: a seat "
           "for whoever has a ticket of these hosts.");
  peer.required = false;
  auto address = part("address", text(255, true), &host_options::address,
                      "Where the others reach it: HOST:PORT over CAF, or a channel such as "
                      "udp://HOST:PORT; empty, where there is a membership: it tells itself.");
  address.required = false;
  auto membership = part("membership", text(63, true), &host_options::membership,
                         "Where the others ask whether it is there: HOST:PORT of UDP; all hosts "
                         "have one, or none. 0.0.0.0:0 will do where there is a beacon.");
  membership.required = false;
  auto role = part("role",
                   one_of<host_role>({{"contributor", host_role::contributor},
                                      {"aggregator", host_role::aggregator},
                                      {"coordinator", host_role::coordinator},
                                      {"gateway", host_role::gateway},
                                      {"observer", host_role::observer}}),
                   &host_options::role,
                   "What it is for: its nodes learn; aggregators of a tree live there, those below "
                   "the root or the root; the same for those below, and some hosts speak with it "
                   "alone; its nodes only listen.");
  role.required = false;
  auto gateway = part("gateway", text(64, true), &host_options::gateway,
                      "The one host that it speaks with, whose role is gateway: for leaves that "
                      "cannot run CAF, or reach nobody else. Empty: it speaks with all.");
  gateway.required = false;
  auto data = part("data", path(true), &host_options::data,
                   "Its own table, which no other host reads; empty: where data.path says with "
                   "`{host}`, or `starling node --data`.");
  data.required = false;
  auto columns = part("columns", list(column(), 0, 1'000), &host_options::columns,
                      "As data.columns, of its own table: `[height: 0.01]`, where it has "
                      "centimetres and others metres.");
  columns.required = false;
  return list(
      record<host_options>(
          {part("name", text(64, false), &host_options::name, "How the others call it."), address,
           part("nodes", whole<std::size_t>(0, 10'000'000), &host_options::nodes,
                "How many nodes live there."),
           peer, membership, role, gateway, data, columns},
          [](const host_options&) { return std::string(); }),
      0, 1000);
}

}  // namespace

std::vector<key> host_keys() {
  std::vector<key> all;
  const auto any = std::chrono::microseconds(1);
  all.push_back(make_key("hosts.list", hosts(),
                         "The hosts, each with its nodes in turn; none: one process holds all.",
                         [](auto& o) { return &o.hosts.list; }));
  all.push_back(make_key("hosts.start_within", duration(any),
                         "How long a host waits for the others before the first round; then a "
                         "quorum is enough.",
                         [](auto& o) { return &o.hosts.start_within; }));
  all.push_back(make_key("hosts.finish_within", duration(any),
                         "How long a host that is done answers the others.",
                         [](auto& o) { return &o.hosts.finish_within; }));
  all.push_back(make_key("hosts.return_within", duration(any),
                         "How long a host waits for others to come back where those who are left "
                         "have half of the nodes or fewer; then the run ends with the result so "
                         "far.",
                         [](auto& o) { return &o.hosts.return_within; }));
  all.push_back(make_key("hosts.heartbeat", duration(std::chrono::milliseconds(10)),
                         "The time between two signs of life on a connection.",
                         [](auto& o) { return &o.hosts.heartbeat; }));
  all.push_back(make_key("hosts.silence_max", duration(std::chrono::milliseconds(20)),
                         "After how much silence a connection is given up.",
                         [](auto& o) { return &o.hosts.silence_max; }));
  all.push_back(make_key("hosts.queue_max", whole<std::size_t>(1 << 20, std::size_t{1} << 40U),
                         "Bytes that may wait for one host; more if the model needs it.",
                         [](auto& o) { return &o.hosts.queue_max; }));
  all.push_back(make_key("hosts.compression", text(63, false),
                         "How tensors go to another host: none, auto, or a chain of steps such as "
                         "delta+int8 or delta+top_k:0.05+fp16; auto rounds where the link is slow.",
                         [](auto& o) { return &o.hosts.compression; }));
  all.push_back(make_key("hosts.bandwidth", rate(),
                         "What the link between two machines carries, for auto.",
                         [](auto& o) { return &o.hosts.bandwidth_bits_per_second; }));
  all.push_back(make_key("hosts.beacon", text(255, true),
                         "Where hosts find each other: ADDRESS:PORT of a multicast group or a "
                         "broadcast address, or HOST:PORT of a `starling rendezvous`, also across "
                         "networks; empty: nowhere.",
                         [](auto& o) { return &o.hosts.beacon; }));
  using transports::route_policy;
  all.push_back(make_key("hosts.policy",
                         one_of<route_policy>({{"order", route_policy::order},
                                               {"latency", route_policy::latency},
                                               {"reliability", route_policy::reliability},
                                               {"power", route_policy::power}}),
                         "Which way to a host is taken where its address names several: the first "
                         "that works, the fastest, the surest, or the cheapest.",
                         [](auto& o) { return &o.hosts.policy; }));
  all.push_back(make_key("hosts.ask_gateway", flag(),
                         "Whether a host whose address begins with nat:// asks its gateway to let "
                         "the others in, by NAT-PMP or UPnP.",
                         [](auto& o) { return &o.hosts.ask_gateway; }));
  all.push_back(make_key("hosts.keep_majority", flag(),
                         "Whether a host that sees half of the hosts or fewer waits, so that two "
                         "parts of a swarm never both go on.",
                         [](auto& o) { return &o.hosts.keep_majority; }));
  all.push_back(make_key("hosts.bans", path(true),
                         "A file of peers that are kept out, as `starling ban` writes it; it is "
                         "read again when it changes. Empty: swarm.bans beside swarm.yaml.",
                         [](auto& o) { return &o.hosts.bans; }));
  all.push_back(make_key("hosts.ban_after", whole<std::uint64_t>(0, count_max),
                         "After how many proofs that a host lies or breaks the protocol it is "
                         "banned; 0: never.",
                         [](auto& o) { return &o.hosts.ban_after; }));
  all.push_back(make_key("hosts.peers_max", whole<std::size_t>(0, nodes_max),
                         "How many other hosts are connected at a time; 0: all.",
                         [](auto& o) { return &o.hosts.peers_max; }));
  return all;
}

}  // namespace starling::deploy
