#include "deploy/fleet/provision/host_faults.hpp"

#include <algorithm>
#include <map>
#include <memory>
#include <variant>

#include "actors/core/compatibility/table.hpp"
#include "actors/core/swarm/prepare.hpp"
#include "actors/core/topology/edge_limit.hpp"
#include "actors/network/host/guests/seat.hpp"
#include "actors/network/host/settings/host_settings.hpp"
#include "actors/network/host/wire/address.hpp"
#include "deploy/config/combinations.hpp"
#include "deploy/fleet/provision/host_placement.hpp"
#include "deploy/library/state/key_file_driver.hpp"
#include "messages/security/octets.hpp"

namespace starling::deploy {

namespace {

bool has_remote_tcp(const transports::endpoint& at) {
  return (at.kind == transports::channel_kind::tcp && !actors::within_machine({.channel = at})) ||
         std::ranges::any_of(at.parts, has_remote_tcp);
}

/// Hosts behind NAT share the address of their rendezvous, and port 0 is any free one.
bool is_exclusive(const actors::address& at) {
  if (!at.channel) return true;
  return at.channel->kind != transports::channel_kind::nat && at.channel->port != 0;
}

std::string why_cannot_listen(const std::vector<host_options>& hosts) {
  std::map<std::string, std::string> owners;
  for (const auto& host : hosts) {
    const auto at = actors::parse_address(host.address);
    if (!at) continue;
    if (at->channel && has_remote_tcp(*at->channel)) {
      return host.name + ": " + host.address +
             ": tcp:// is not encrypted, and is for loopback only (accepted between machines: "
             "HOST:PORT, which uses mutual TLS, wss:// or udp://)";
    }
    const auto [owner, is_first] = owners.emplace(host.address, host.name);
    if (!is_first && is_exclusive(*at))
      return host.name + ": " + host.address + " is the address of " + owner->second + ", too";
  }
  return {};
}

/// The checks of `starling node`, with stand-ins for the keys and certificates.
std::string why_hosts_are_wrong(swarm_options& swarm) {
  auto& hosts = swarm.hosts;
  for (auto& host : hosts.list) {
    if (host.is_seat() || messages::octets_from_hex<messages::peer_id>(host.peer)) continue;
    const auto seeds = fresh_seeds();
    host.peer = messages::to_hex(messages::identity(seeds.signing, seeds.agreement).id().bytes());
  }
  const auto nobody = fresh_seeds();  // only the id is looked at
  for (std::size_t i = 0; i < hosts.list.size(); ++i) {
    if (auto why = actors::refuse_seat(swarm, hosts.list[i]); !why.empty()) return why;
    if (hosts.list[i].is_seat()) continue;
    messages::registration shown{};
    shown.id = *messages::octets_from_hex<messages::peer_id>(hosts.list[i].peer);
    actors::host_settings settings;
    settings.self = std::make_shared<const actors::own_identity>(actors::own_identity{
        messages::identity(nobody.signing, nobody.agreement), std::move(shown)});
    if (hosts.list[i].address.empty()) settings.listen = "0.0.0.0:1";
    settings.certificate = settings.key = settings.authority = "made later";
    if (auto why = actors::refuse_hosts(hosts, settings, i); !why.empty()) return why;
  }
  return why_cannot_listen(hosts.list);
}

/// Plans the run of each host, as a program with these parts of its own would.
std::optional<host_fault> find_plan_fault(const swarm_options& swarm, const actors::plug_ins& own) {
  actors::run_context context{.known = actors::run_context::stage::run,
                              .host = swarm.hosts.list.front().name};
  context.keys_set = [&swarm](std::string_view pattern) { return keys_set(swarm, pattern); };
  try {
    const auto run = actors::plan_swarm(swarm, own, context);
    for (const auto& host : swarm.hosts.list) {
      context.host = host.name;
      actors::check_compatibility({run, own, context});
    }
    const actors::residence home(swarm.hosts.list, 0, swarm.nodes, run.graph->aggregators());
    if (auto why = actors::refuse_leaves(swarm, home, *run.graph); !why.empty())
      return host_fault{"hosts.list", std::move(why)};
  } catch (const invalid_swarm& error) {
    return host_fault{error.key(), error.what()};
  }
  return std::nullopt;
}

std::optional<host_fault> find_undeclared_table(const swarm_options& swarm) {
  const auto* table = std::get_if<dataset::csv>(&swarm.data);
  const auto& privacy = swarm.privacy;
  if (table == nullptr || !privacy.enabled()) return std::nullopt;
  if (!privacy.columns.empty() && (table->regression || privacy.classes.size() >= 2))
    return std::nullopt;
  return host_fault{privacy.columns.empty() ? "privacy.columns" : "privacy.classes",
                    "a private table needs privacy.columns, and two or more privacy.classes unless "
                    "data.regression is set; starling run on one site's table prints a template"};
}

}  // namespace

std::optional<host_fault> find_host_fault(swarm_options swarm) {
  std::string key = "hosts.list";
  if (auto why = placement_error(swarm, &key); !why.empty()) return host_fault{key, std::move(why)};
  if (auto why = why_hosts_are_wrong(swarm); !why.empty()) return host_fault{key, std::move(why)};
  // An edge list may exist only on the hosts.
  const bool lacks_graph = std::holds_alternative<topology::edges>(swarm.topology) &&
                           !actors::make_runnable_topology(swarm.topology, swarm.nodes, swarm.seed);
  if (swarm.program.enabled() || lacks_graph) return std::nullopt;
  auto fault = find_plan_fault(swarm, {});
  if (!fault) return find_undeclared_table(swarm);
  actors::plug_ins clients;
  clients.external_clients = true;
  clients.strategies = [](messages::node_id) { return nullptr; };
  auto searching = swarm;
  searching.objective = objective::function{};
  fault->stops_every_program = find_plan_fault(swarm, clients) && find_plan_fault(searching, {});
  return fault;
}

}  // namespace starling::deploy
