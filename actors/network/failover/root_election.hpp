#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <vector>

#include "messages/types/time.hpp"
#include "messages/vocabulary/round_messages.hpp"

namespace starling::actors {

/// Identifies a state of the root. A state of a later term continues all agreed earlier ones.
struct root_position {
  std::uint64_t term = 0;
  std::uint64_t round = 0;

  auto operator<=>(const root_position&) const = default;
  static constexpr auto name = "root_position";
  static constexpr auto fields(auto& self) { return std::tie(self.term, self.round); }
};

/// All that a host tells the others about the election.
struct root_status {
  std::uint64_t term = 0;  ///< It confirms nothing of an earlier term.
  bool recovered = false;  ///< It has learned what it may have promised before a restart.
  bool leads = false;
  bool has_root = false;  ///< It is, or is connected with, a root that reaches a majority.
  root_position confirmed{};
  root_position held{};  ///< The state that a candidate could continue from.

  bool operator==(const root_status&) const = default;
  static constexpr auto name = "root_status";
  static constexpr auto fields(auto& self) {
    return std::tie(self.term, self.recovered, self.leads, self.has_root, self.confirmed,
                    self.held);
  }
};

/// Decides which host has the root, and which of its states are agreed: docs/protocols/failover.md.
///
/// Paper: Liskov and Cowling, "Viewstamped replication revisited", 2012, for views and recovery.
class root_election {
 public:
  struct options {
    std::size_t here = 0;
    std::vector<std::size_t> candidates;  ///< The preferred one first.
    std::set<std::size_t> voters;
    messages::duration silence_max{};
    root_status start{};
    bool nodes_hold_model = false;  ///< A leader without a state takes the model from the nodes.
  };

  root_election(options how, messages::time_point now);

  void hear(std::size_t host, const root_status& said);
  /// The last round that has closed on that host, or that it has resumed from.
  void hear_round(std::size_t host, std::uint64_t closed) { closed_[host] = closed; }
  void lost(std::size_t host) {
    if (host != how_.here) hosts_.erase(host);
  }
  /// A leader confirms states without a candidate that lags, as if that were cut off.
  void set_lagging(std::set<std::size_t> candidates) { lagging_ = std::move(candidates); }
  void hold(root_position state) { self().held = state; }
  /// After each event, and several times in `silence_max`.
  void step(messages::time_point now, bool may_stand);

  [[nodiscard]] const root_status& own() const { return hosts_.at(how_.here); }
  /// This host, and those that have spoken on their present connection.
  [[nodiscard]] const std::map<std::size_t, root_status>& hosts() const { return hosts_; }
  /// The leader of the latest term that this host has seen led.
  [[nodiscard]] std::size_t root() const { return root_; }
  /// Whether that host is connected, and leads this host's term.
  [[nodiscard]] bool follows() const;
  /// On the leader: the latest round of its term that a majority has confirmed.
  [[nodiscard]] std::optional<std::uint64_t> agreed() const;
  [[nodiscard]] bool is_candidate(std::size_t host) const;
  [[nodiscard]] bool reaches_majority() const;

 private:
  root_status& self() { return hosts_.at(how_.here); }
  [[nodiscard]] std::size_t majority() const;
  template <class Test>
  [[nodiscard]] std::size_t count_voters(Test test) const;
  void recover(messages::time_point now);
  [[nodiscard]] bool holds_best_surviving_state() const;
  void campaign(messages::time_point now);
  void confirm();

  options how_;
  std::map<std::size_t, root_status> hosts_;
  std::set<std::size_t> started_together_;  ///< Voters that were recovering while this host was.
  std::set<std::size_t> lagging_;
  std::map<std::size_t, std::uint64_t> closed_;
  std::size_t root_;
  std::uint64_t root_term_ = 0;
  std::optional<std::uint64_t> standing_;  ///< The term that this process asks for.
  messages::time_point started_;
  messages::time_point waiting_since_;
};

}  // namespace starling::actors
