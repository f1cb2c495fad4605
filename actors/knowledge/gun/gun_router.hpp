#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/knowledge/gun/gun_messages.hpp"
#include "messages/types/time.hpp"

namespace starling::knowledge {

/// How far a write may be dated ahead of the relay's clock.
inline constexpr std::chrono::hours gun_future_max{1};
/// The sum of `size_of` of the writes that wait for their time, with their messages' ids.
inline constexpr std::size_t gun_waiting_bytes_max = std::size_t{8} << 20U;
/// The names of the nodes that one client follows, each counted with 64 bytes more.
inline constexpr std::size_t gun_subscription_bytes_max = std::size_t{2} << 20U;

/// The graph that a relay serves.
struct gun_graph {
  /// The present values of a node.
  std::function<std::vector<field_entry>(const std::string& node)> fields;
  /// Writes fields with their own times, and returns once they are stored.
  std::function<status(const std::vector<field_entry>&)> write;
};

using gun_client_id = std::uint64_t;

/// Whether `node` is `prefix`, or begins with it and a slash.
[[nodiscard]] bool is_below(std::string_view node, std::string_view prefix);

/// Answers GUN clients from a graph. A write is acknowledged only after the graph has stored it.
class gun_router {
 public:
  using wall_time = messages::wall_time;

  struct options {
    std::string prefix;  ///< Clients read and write only nodes for which `is_below` holds.
    /// Begins each message's id. It must be new at every start, because clients drop repeats.
    std::string id_prefix;
    gun_graph graph;
    /// Takes one frame. It must not call the router.
    std::function<void(gun_client_id to, std::string_view frame)> send;
  };

  explicit gun_router(options settings) : options_(std::move(settings)) {}

  void receive(gun_client_id from, std::string_view frame, wall_time now);
  void disconnect(gun_client_id client) { clients_.erase(client); }
  /// Sends a field's new value to the clients that have asked for its node.
  void changed(const field_entry& entry);
  /// Stores the waiting writes whose time has come.
  void advance(wall_time now);
  [[nodiscard]] std::optional<wall_time> next_deadline() const;

 private:
  struct client_state {
    std::set<std::string> nodes;
    std::size_t node_bytes = 0;
    std::deque<std::string> recent_ids;
  };
  /// Where the outcome of a message goes. A reply has no id here, and is not acknowledged.
  struct request {
    gun_client_id client = 0;
    std::optional<std::string> id{};
  };
  struct waiting_put {
    request origin;
    std::vector<field_entry> entries;
    std::size_t bytes = 0;
  };

  void on_get(const request& origin, const gun_get& get);
  void on_put(const request& origin, std::vector<field_entry> entries, wall_time now);
  /// Returns false after it has reported an error to the client.
  bool store(const request& origin, std::vector<field_entry> entries);
  void acknowledge(const request& origin);
  void reject(const request& origin, const std::string& reason);
  void send(const request& origin, const std::string& members);

  options options_;
  std::map<gun_client_id, client_state> clients_;
  std::multimap<wall_time, waiting_put> waiting_;
  std::size_t waiting_bytes_ = 0;
  std::uint64_t messages_sent_ = 0;
};

}  // namespace starling::knowledge
