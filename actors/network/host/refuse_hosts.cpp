#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>

#include "actors/network/host/bulk/packer.hpp"
#include "actors/network/host/guests/seat.hpp"
#include "actors/network/host/settings/host_settings.hpp"
#include "actors/network/host/wire/address.hpp"

namespace starling::actors {

namespace {

/// What is wrong with one host, if anything is; notes whether it is beyond this machine.
std::optional<std::string> refuse(const host_options& host, bool member, bool& remote) {
  if (!host.address.empty() || !(member || host.is_seat())) {
    const auto at = parse_address(host.address);
    if (!at) return at.error();
    remote = remote || needs_tls(*at);
  }
  if (!host.is_seat() && !messages::octets_from_hex<messages::peer_id>(host.peer)) {
    return "peer is not 64 hexadecimal digits, as `starling keygen` prints them, nor \"invited "
           "by\" and names of hosts; `starling provision FILE` makes keys and a copy of the file "
           "with all peer ids: start each host with hosts/NAME/start.sh";
  }
  if (member != !host.membership.empty()) {
    return "it has a membership address and others have none, or the other way round";
  }
  if (member) {
    if (const auto at = parse_datagram_address(host.membership); !at) return at.error();
  }
  return std::nullopt;
}

/// What is wrong with how hosts find each other; empty: nothing.
std::string refuse_membership(const hosts_options& hosts) {
  const bool member = !hosts.list.front().membership.empty();
  if (!member) {
    if (!hosts.beacon.empty()) return "a beacon needs hosts with a membership address";
    if (hosts.keep_majority) return "keep_majority needs hosts with a membership address";
    return {};
  }
  if (!hosts.beacon.empty()) {
    const auto at = parse_datagram_address(hosts.beacon);
    if (!at) return "beacon: " + at.error();
    if (at->port == 0) return "beacon: it needs a port that all share";
    return {};
  }
  for (const auto& host : hosts.list) {
    if (!dialable(*parse_datagram_address(host.membership))) {
      return host.name + ": without a beacon no host can find " + host.membership;
    }
  }
  return {};
}

std::string refuse_twice(const std::vector<host_options>& list) {
  for (std::size_t i = 0; i < list.size(); ++i) {
    for (std::size_t k = 0; k < i; ++k) {
      if (list[k].name == list[i].name) return list[i].name + ": its name comes twice";
      if (list[k].peer == list[i].peer && !list[i].is_seat())
        return list[i].name + ": its peer comes twice";
    }
  }
  return {};
}

}  // namespace

messages::role_set roles_of(const host_options& host) {
  using messages::role;
  if (host.role == host_role::observer) return role::observer;
  if (host.role == host_role::contributor) return role::contributor | role::aggregator;
  messages::role_set roles = role::aggregator;
  if (host.role == host_role::coordinator) roles = roles | role::coordinator;
  if (host.role == host_role::gateway) roles = roles | role::gateway;
  return host.nodes > 0 ? roles | role::contributor : roles;
}

std::string refuse_leaves(const swarm_options& o, const residence& home, const topology& graph) {
  const auto& hosts = o.hosts;
  std::uint32_t node = 0;
  for (const auto& leaf : hosts.list) {
    const auto end = node + static_cast<std::uint32_t>(leaf.nodes);
    if (leaf.gateway.empty()) {
      node = end;
      continue;
    }
    const auto at = std::ranges::find(hosts.list, leaf.gateway, &host_options::name);
    if (at == hosts.list.end() || at->role != host_role::gateway) {
      return leaf.name + ": there is no host '" + leaf.gateway + "' with the role gateway";
    }
    if (leaf.role != host_role::contributor && leaf.role != host_role::observer) {
      return leaf.name + ": with a gateway, its role is contributor or observer";
    }
    if (!o.population.move.empty()) {
      return leaf.name + ": particles cannot move if any host has a gateway";
    }
    if (!leaf.membership.empty()) {
      return leaf.name +
             ": hosts with a membership must connect to all hosts, not only to a gateway";
    }
    for (; node < end; ++node) {
      const auto above = home.host_of(*graph.parent(messages::node_id{node}));
      if (&hosts.list[above] == &*at) continue;
      return leaf.name + ": the aggregator of its node " + std::to_string(node) + " runs on " +
             hosts.list[above].name + ", not at its gateway; nodes belong to aggregators in order";
    }
  }
  return {};
}

std::string refuse_hosts(const hosts_options& hosts, const host_settings& settings,
                         std::size_t here) {
  bool remote = false;
  const bool member = !hosts.list.front().membership.empty();
  for (const auto& host : hosts.list) {
    if (auto why = refuse(host, member, remote)) return host.name + ": " + *why;
  }
  if (auto why = refuse_twice(hosts.list); !why.empty()) return why;
  if (auto why = refuse_membership(hosts); !why.empty()) return why;
  if (const auto how = parse_packing(hosts.compression); !how) return how.error();
  const auto& own = hosts.list[here];
  if (settings.listen.empty() && own.address.empty() && !own.is_seat()) {
    return own.name + ": it has no address, so --listen must say where it listens";
  }
  if (!settings.listen.empty()) {
    const auto at = parse_address(settings.listen);
    if (!at) return at.error();
    remote = remote || needs_tls(*at);
  }
  const bool all = settings.tls() && !settings.key.empty() && !settings.authority.empty();
  const bool none = !settings.tls() && settings.key.empty() && settings.authority.empty();
  if (!all && !none) {
    return "mutual TLS needs a certificate, its key and the authority that signed it";
  }
  if (remote && !all) {
    return "addresses outside this machine need mutual TLS: a certificate, its key and the "
           "authority that signed it";
  }
  if (hosts.silence_max < 2 * hosts.heartbeat) {
    return "silence_max is less than two heartbeats: healthy hosts would be given up";
  }
  if (!own.is_seat() && own.peer != messages::to_hex(settings.self->registration.id.value)) {
    return own.name + ": its peer is not that of the key given: " +
           messages::to_hex(settings.self->registration.id.value);
  }
  return {};
}

}  // namespace starling::actors
