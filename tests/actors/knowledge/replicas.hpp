#pragma once

#include <chrono>
#include <deque>
#include <functional>
#include <set>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "actors/knowledge/log/shared_verifier_driver.hpp"
#include "actors/knowledge/sync/synchronizer.hpp"
#include "actors/network/peer/interface/peer_ticket.hpp"

// Replicas of one swarm with fixed keys. Agent 0 is the coordinator.

namespace replica_testing {

namespace knowledge = starling::knowledge;
using bytes = std::vector<std::byte>;
using knowledge::replica;
using starling::messages::wall_time;

inline constexpr std::chrono::sys_seconds start{std::chrono::seconds(1'800'000'000)};
inline constexpr double start_ms = 1.8e12;

inline wall_time at(std::int64_t milliseconds) {
  return start + std::chrono::milliseconds(milliseconds);
}

inline void must(const knowledge::status& wrong) {
  if (wrong) throw std::runtime_error(wrong->message);
}
template <class T>
T must(starling::messages::result<T, knowledge::error> made) {
  if (!made) throw std::runtime_error(made.error().message);
  return *std::move(made);
}

inline bool fails(const knowledge::status& wrong, knowledge::fault kind) {
  return wrong && wrong->kind == kind && !wrong->message.empty();
}
template <class T>
bool fails(const starling::messages::result<T, knowledge::error>& made, knowledge::fault kind) {
  return !made && fails(made.error(), kind);
}

inline auto identity_of(std::size_t agent) {
  return starling::actors::identity_from(starling::actors::entropy_from_seed(agent));
}
inline knowledge::author_id id_of(std::size_t agent) {
  return identity_of(agent)->id();
}

/// Valid for a day.
inline auto invitation_of(std::size_t agent, const std::string& role = "scout",
                          std::size_t inviter = 0) {
  return starling::actors::issue_ticket(*identity_of(inviter),
                                        {.role = role, .expires = start + std::chrono::hours(24)},
                                        starling::actors::entropy_from_seed(agent))
      ->invitation;
}

inline knowledge::replica_options options_of(std::size_t agent, std::uint64_t incarnation = 1) {
  knowledge::replica_options options{.identity = identity_of(agent),
                                     .incarnation = incarnation,
                                     .coordinators = {id_of(0)},
                                     .dimension = 3,
                                     .verifier = knowledge::shared_verifier()};
  if (agent > 0) options.invitation = invitation_of(agent);
  return options;
}

inline replica opened(knowledge::replica_options options) {
  return must(replica::open(std::move(options), start));
}
inline replica opened(std::size_t agent, std::uint64_t incarnation = 1) {
  return opened(options_of(agent, incarnation));
}

inline knowledge::memory_id remember(replica& agent, const std::string& text,
                                     wall_time now = start) {
  return must(agent.remember(text, std::vector<float>{1, 2, 3}, now));
}
inline knowledge::memory_id memory_id_of(const std::string& text) {
  return knowledge::memory_id_of(text, std::vector<float>{1, 2, 3});
}

inline knowledge::merge_counts merge(replica& into, replica& from, wall_time now = start) {
  return must(into.merge(must(from.export_state(now)), now));
}

inline knowledge::status offer(replica& into, const bytes& batch, wall_time now = start) {
  knowledge::merge_counts counts;
  return into.accept(knowledge::record_kind::batch, batch, 0, now, counts);
}

/// The JSON text of a field, or "absent".
inline std::string shown(const replica& agent, const std::string& node, const std::string& name) {
  const auto field = agent.field(node, name);
  return field ? knowledge::to_json(field->entry.value) : "absent";
}

/// What the files in samples/ hold.
inline void write_sample(replica& agent) {
  must(agent.learn("slow_query", "add_index", 0.8, "fast", start));
  must(agent.learn("fast", "wait", 1, "", start));
  remember(agent, "The east door sticks");
  must(agent.put("doors/east", "open", false, start));
  must(agent.put("doors/east", "width", 0.9, start));
  must(agent.put("doors/east", "name", std::string("Tür"), start));
  must(agent.put("doors/east", "room", knowledge::node_link{"rooms/hall"}, start));
  must(agent.put("doors/east", "key", {}, start));
}

/// Replicas with links between them. The link to agent i has the id i + 1.
struct linked_replicas {
  std::deque<replica> agents;
  std::deque<knowledge::synchronizer> links;
  /// How often a message arrives; once by default.
  std::function<std::uint64_t()> copies = [] { return std::uint64_t{1}; };
  std::size_t sent_bytes = 0;
  std::size_t largest_message = 0;
  wall_time now = start;

  replica& add(replica agent) {
    links.emplace_back(agents.emplace_back(std::move(agent)));
    return agents.back();
  }
  void connect(std::size_t a, std::size_t b) {
    links[a].connect(b + 1);
    links[b].connect(a + 1);
  }
  void disconnect(std::size_t a, std::size_t b) {
    links[a].disconnect(b + 1);
    links[b].disconnect(a + 1);
  }
  void deliver() {
    for (bool any = true; std::exchange(any, false);) {
      for (std::size_t from = 0; from < links.size(); ++from) {
        for (const auto& message : links[from].take_messages()) {
          any = true;
          sent_bytes += message.bytes.size();
          largest_message = std::max(largest_message, message.bytes.size());
          for (auto left = copies(); left > 0; --left) {
            links[message.to - 1].receive(from + 1, message.bytes, now);
          }
        }
      }
    }
  }
  void interval() {
    now += std::chrono::seconds(1);
    for (auto& link : links) must(link.tick(now));
    deliver();
  }
  bool agree() {
    std::set<knowledge::batch_hash> digests;
    for (auto& link : links) digests.insert(link.digest());
    return digests.size() == 1;
  }
};

}  // namespace replica_testing
