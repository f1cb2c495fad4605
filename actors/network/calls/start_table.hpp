#pragma once

#include <cstdint>
#include <optional>
#include <tuple>
#include <vector>

#include "actors/core/plan/swarm_options.hpp"

namespace starling::actors {

enum class start_phase : std::uint8_t {
  unknown,  ///< It has not been heard of.
  outside,  ///< It is there, and takes no part in the exchange.
  waiting,
  holding,  ///< It has heard of all hosts that it waits for, and has the parameters of `source`.
  done,     ///< It has seen all others hold the same, and leaves.
};
constexpr std::size_t enumerators(start_phase) {
  return 5;
}

/// What is known of one host in a start exchange.
struct start_entry {
  std::uint32_t host = 0;
  start_phase phase = start_phase::unknown;
  bool offers = false;       ///< It has initial parameters of its own.
  bool overdue = false;      ///< Its `hosts.start_within` has passed.
  std::uint32_t source = 0;  ///< A host, or the number of hosts where none offers any.

  [[nodiscard]] bool takes_part() const { return phase >= start_phase::waiting; }
  friend bool operator==(const start_entry&, const start_entry&) = default;

  static constexpr auto name = "start_entry";
  static constexpr auto fields(auto& self) {
    return std::tie(self.host, self.phase, self.offers, self.overdue, self.source);
  }
};

/// The content of a `start_state` message.
struct start_state {
  std::vector<start_entry> entries;

  static constexpr auto name = "start_state";
  static constexpr auto fields(auto& self) { return std::tie(self.entries); }
};

/// What one host knows of all in a start exchange. A host speaks for itself, and a gateway also for
/// those that are reached through it.
class start_table {
 public:
  start_table(const std::vector<host_options>& hosts, std::size_t here);

  /// The neighbour through which `host` is reached; this host for itself.
  [[nodiscard]] std::size_t route(std::size_t host) const { return routes_[host]; }
  [[nodiscard]] const std::vector<start_entry>& entries() const { return entries_; }
  start_entry& own() { return entries_[here_]; }

  /// Returns false, and changes nothing, if `neighbour` may not speak for one of the hosts.
  bool update(std::size_t neighbour, const start_state& state);
  /// Sets the phase of all hosts that are reached through `neighbour`, unless it was done.
  void mark(std::size_t neighbour, start_phase phase);
  /// What `neighbour` hears of through this host.
  [[nodiscard]] start_state state_for(std::size_t neighbour) const;

  // Seats count for none of these: a guest is neither waited for nor a source.
  [[nodiscard]] std::vector<std::size_t> absent() const;
  [[nodiscard]] bool any_overdue() const;
  /// The first host that offers parameters, or the number of hosts.
  [[nodiscard]] std::uint32_t first_offer() const;
  /// The source of the first other host that is done.
  [[nodiscard]] std::optional<std::uint32_t> decided() const;

 private:
  std::size_t here_;
  std::vector<std::size_t> routes_;
  std::vector<bool> seats_;
  std::vector<bool> leaves_;  // of this host, as their gateway
  std::vector<start_entry> entries_;
};

}  // namespace starling::actors
