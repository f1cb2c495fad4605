#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/network/host/wire/proposed_round.hpp"
#include "actors/network/membership/attendance.hpp"
#include "messages/types/time.hpp"
#include "messages/vocabulary/host_messages.hpp"

namespace starling::actors {

struct muster_options {
  std::vector<std::string> hosts;      ///< By number: their names.
  std::vector<std::size_t> nodes;      ///< By number: how many nodes live there.
  std::size_t here = 0;                ///< Which of them this one is.
  std::vector<bool> speaks_with;       ///< By number: whether this one is connected with it …
  std::vector<bool> leaves;            ///< … and it with this one alone.
  bool leaf = false;                   ///< This one speaks with its gateway alone.
  std::vector<bool> seats{};           ///< By number: whether it is a seat; none: no host is.
  double quorum = 1;                   ///< Share of the nodes without which nothing begins.
  messages::duration start_within{};   ///< How long to wait for those who are missing.
  messages::duration finish_within{};  ///< How long a host that is done answers the others.
  /// Hosts that were waited for before the run: it begins without waiting for them again.
  std::vector<std::size_t> absent{};
  std::vector<std::size_t> sites{};  ///< By number: how many sites train there, or behind it.
  std::size_t sites_min = 0;
  /// The only host that this one needs: it has no aggregator, and its nodes' parent lives there.
  std::optional<std::size_t> parent{};
  messages::round_number resumed_from{};
  host_quorum rule{};                  ///< If it needs a majority, it replaces `quorum`.
  messages::duration return_within{};  ///< Then: how long to wait for it after `start_within`.
  bool needs_all = false;  ///< The workload cannot do without any host, and waits as long.
  bool sparse = false;
  messages::duration follows_within{};  ///< And once another host has begun.
};

struct plan;

/// For the host that `shared.home` names. `absent`: see `muster_options`.
[[nodiscard]] muster_options muster_of(const plan& shared, std::vector<std::size_t> absent);
[[nodiscard]] attendance_options attendance_of(const muster_options& muster, const plan& shared);

/// Brings the hosts of a swarm to begin together and to end together.
///
/// A run begins when all are ready, or after `start_within` with those that are, if their nodes are
/// a quorum. Whoever comes later is told that it began without it. A gateway is ready once its
/// leaves are, and they begin when it does. Nobody waits for whoever may take a seat. A host that
/// is done answers the others until all are done that it has a connection to, or for
/// `finish_within`.
class muster {
 public:
  enum class state : unsigned char { gathering, running, finishing, over, failed };
  struct effects {
    bool begin = false;  ///< Let the nodes work …
    bool late = false;   ///< … in a run that is under way: they listen first.
    /// What to tell whom.
    std::vector<std::pair<std::size_t, messages::host_status>> tell{};
    bool waits = false;  ///< `start_within` has passed, and too few hosts are there.
  };

  muster(muster_options options, messages::time_point now);

  effects connected(std::size_t host, messages::time_point now);
  effects lost(std::size_t host, messages::time_point now);
  /// Notes that a host has other settings; see `weighted_quorum::is_met_without`.
  void reject(std::size_t host) { rejected_.insert(host); }
  effects heard(std::size_t host, const messages::host_status& what, messages::time_point now);
  /// A round has closed here. In a tree that may be before all have met, since nodes work when the
  /// root calls them: then the run has begun.
  effects closed(messages::round_number round);
  /// The nodes here are done, or are to be: `leaving` does not wait for the others.
  effects finish(bool leaving, messages::time_point now);
  effects wake(messages::time_point now);
  /// With sparse links: all hosts that are known to be ready.
  effects see(host_set ready);
  /// Some host has run an earlier list, so it is not enough that all hosts of this one are ready.
  void follow_earlier_list() { follows_earlier_list_ = true; }
  /// The run has `host_rule::quorum` from now on. If it was overdue, `start_within` begins anew.
  void drop_majority(messages::time_point now);
  /// Tells all hosts again how far this one is.
  [[nodiscard]] effects announce() const;
  /// Whether it no longer waits for a host that it speaks with.
  [[nodiscard]] bool has_met_neighbours() const;
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const;
  [[nodiscard]] state now() const { return state_; }
  /// Who is missing, by name: "b, c".
  [[nodiscard]] std::string missing() const;

 private:
  [[nodiscard]] bool is_seat(std::size_t host) const {
    return host < options_.seats.size() && options_.seats[host];
  }

  [[nodiscard]] bool is_absent(std::size_t host) const;

  struct peer {
    bool connected = false;
    std::optional<messages::host_phase> phase{};
    bool counted = false;  ///< It was ready when the run began here.
  };

  void look(effects& out);
  void begin(bool late, effects& out);
  void tell_all(effects& out) const;
  void tell(std::size_t host, effects& out) const;
  /// Whether the nodes that are ready are a quorum.
  [[nodiscard]] bool enough() const;
  /// Whether all that speak with this one alone are ready.
  [[nodiscard]] bool leaves_ready() const;
  [[nodiscard]] messages::host_status status(const peer& to) const;
  [[nodiscard]] messages::host_phase phase() const;

  muster_options options_;
  std::vector<peer> peers_;
  std::set<std::size_t> rejected_;
  std::set<std::size_t> met_;
  state state_ = state::gathering;
  bool leaving_ = false;
  bool is_overdue_ = false;
  std::optional<bool>
      follows_late_;  ///< Set once another host has begun: whether without this one.
  bool follows_earlier_list_ = false;
  host_set distant_;
  messages::round_number round_;
  std::optional<messages::time_point> deadline_;
};

}  // namespace starling::actors
