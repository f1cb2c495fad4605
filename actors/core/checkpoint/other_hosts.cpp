#include "actors/core/checkpoint/other_hosts.hpp"

#include <limits>
#include <sstream>

#include "actors/core/checkpoint/archive.hpp"
#include "actors/core/checkpoint/resume.hpp"
#include "actors/core/topology/edge_limit.hpp"

namespace starling::actors {
namespace {

struct own_nodes {
  std::size_t first = 0;
  std::size_t count = 0;
  std::size_t all = 0;
};

own_nodes own_nodes_in(const std::string& text) {
  own_nodes own;
  std::istringstream(text) >> own.first >> own.count >> own.all;
  return own;
}

/// What follows the head is about peers and shards, which have changed.
std::vector<std::byte> peer_extras(const std::vector<std::byte>& extras) {
  if (extras.empty()) return {};
  extras_head head;
  archive saved(extras);
  saved(head);
  return write_extras(head, [](archive& a) {
    messages::round_number drawn;
    auto best = std::numeric_limits<double>::infinity();
    a(drawn, best);
  });
}

}  // namespace

std::string own_nodes_text(const swarm_options& options, const std::string& host) {
  std::size_t first = 0;
  for (const auto& listed : options.hosts.list) {
    if (listed.name == host)
      return std::to_string(first) + ' ' + std::to_string(listed.nodes) + ' ' +
             std::to_string(options.nodes);
    first += listed.nodes;
  }
  return {};
}

std::optional<checkpoint> with_other_hosts(const checkpoint& from, const swarm_options& options) {
  const auto then = own_nodes_in(from.note(own_nodes_note));
  const auto now = own_nodes_in(own_nodes_text(options, from.host));
  const auto graph = make_runnable_topology(options.topology, options.nodes, options.seed);
  if (!graph || then.all == 0 || now.all == 0 || then.count != now.count ||
      then.all > from.states.size() || then.count > then.all ||
      then.first > then.all - then.count || from.extras.size() != from.states.size() ||
      (!from.memories.empty() && from.memories.size() != from.states.size()))
    return std::nullopt;
  const auto members = (*graph)->members();
  const bool is_tree = (*graph)->aggregators() > 0;
  checkpoint next{.round = from.round, .states = std::vector<std::vector<std::byte>>(members)};
  next.extras.resize(members);
  // Reputations are by node number, which may have shifted.
  if (!from.memories.empty() && !options.aggregation.keeps_reputations())
    next.memories.resize(members);
  next.progress = from.progress;
  next.host = from.host;
  next.notes = from.notes;
  const auto carry = [&](std::size_t before, std::size_t after) {
    next.states[after] = from.states[before];
    if (const auto rest = from.rest_of(before)) next.state_rests[after] = rest;
    if (!next.memories.empty()) next.memories[after] = from.memories[before];
  };
  for (std::size_t i = 0; i < now.count; ++i) {
    carry(then.first + i, now.first + i);
    const auto& extras = from.extras[then.first + i];
    next.extras[now.first + i] = is_tree ? extras : peer_extras(extras);
  }
  if (is_tree) carry(from.states.size() - 1, members - 1);
  return next;
}

}  // namespace starling::actors
