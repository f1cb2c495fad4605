#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/reports/host_presence.hpp"
#include "actors/network/membership/host_quorum.hpp"
#include "actors/network/membership/host_report.hpp"
#include "messages/types/run_cause.hpp"
#include "messages/types/time.hpp"
#include "messages/vocabulary/host_messages.hpp"

namespace starling::actors {

struct attendance_options {
  std::vector<std::string> hosts;  ///< By number: their names.
  std::vector<std::size_t> nodes;  ///< By number: how many contribute from there.
  std::vector<bool> speaks_with;   ///< By number: whether this one is connected with it …
  /// … and whether it has the aggregator of a member here: then what counts is that one of those is
  /// there. None: what counts is how many nodes are.
  std::vector<bool> above;
  std::vector<bool> seats{};  ///< By number: whether guests take it; none: no host is a seat.
  std::size_t here = 0;
  double quorum = 1;                   ///< Share of the nodes that closes a round.
  std::size_t voters_min = 0;          ///< So many nodes must be there, where they vote; else 0.
  bool waits = true;                   ///< Asynchronous rounds go on with whoever is there.
  messages::duration back_within{};    ///< How soon a lost connection is made again, if it can be.
  messages::duration return_within{};  ///< How long to wait where too few are left.
  std::vector<std::size_t> sites{};    ///< By number: how many sites train there, or behind it.
  std::size_t sites_min = 0;
  bool has_backup_roots = false;
  bool catches_up = false;    ///< Restarted nodes join a later round by themselves.
  std::size_t nodes_min = 0;  ///< The fewest updates that the aggregation rule accepts.
  bool holds_stages = false;  ///< A pipeline waits for each host, so none catches up unnoticed.
  host_quorum rule{};
  std::uint64_t list = 0;  ///< The number of the running list of hosts; 0: it has none.
  /// By host, its neighbours; empty unless the links are sparse.
  std::vector<std::vector<std::size_t>> links{};
  /// By host: whether this one, as the root's, can take over its aggregators.
  std::vector<bool> movable{};
  /// The root's host, if it takes over where the host `above` is lost.
  std::optional<std::size_t> fallback{};
  messages::duration moves_back_after{};  ///< A host's aggregators, once it is back.
  /// How long rounds wait for a peer that is itself waiting for hosts; none in a tree.
  std::optional<messages::duration> stalled_after{};
  bool needs_others = true;  ///< False: whoever is missing, it goes on with `sites_min`.
};

/// Finds out from the connections of a host for which others its nodes wait, and when too few are
/// left to go on.
///
/// A host that stops is expected back, like one that has crashed. With a `rule` that needs a
/// majority, no round closes without that. Otherwise:
///
/// Nobody waits for a host that has said goodbye, nor for one whose connection does not come back
/// soon, until it works in the present round again or the rule needs it. Where those who are left
/// have half of the nodes or fewer (of exactly half, the part with the first host goes on), no
/// round closes until enough are back, or the time for that is up.
class attendance {
 public:
  /// For whoever watches the run: about whom, and what.
  struct notice {
    std::string hosts;
    std::string what;
    run_cause cause = run_cause::unspecified;
  };
  using notices = std::vector<notice>;

  explicit attendance(attendance_options options);

  /// The nodes here begin, with those hosts that are connected now.
  notices begin(messages::time_point now);
  notices connected(std::size_t host, messages::time_point now);
  notices lost(std::size_t host, messages::time_point now);
  /// One of the two hosts rejects the other, which has been reported: nobody waits for its nodes.
  notices rejected(std::size_t host, messages::time_point now);
  /// Another guest takes this seat.
  void replace_guest(std::size_t host) { peers_[host].took_part = false; }
  notices heard(std::size_t host, const messages::host_status& what, messages::time_point now);
  /// With sparse links it may come from any host.
  notices reported(std::size_t host, const host_report& what, messages::time_point now);
  /// This host has stored a newer list. `majorities`: of all lists from the running one to that.
  notices store_list(std::string label, std::vector<host_majority> majorities,
                     messages::time_point now);
  /// A host has shown that it runs another list.
  void runs_list(std::size_t host, std::string label) {
    peers_[host].running_list = peers_[host].stored_list = std::move(label);
  }
  [[nodiscard]] bool has_stored_list(std::size_t host) const {
    return host == options_.here || peers_[host].stored_list == stored_list_;
  }
  /// Whether a host runs the stored list already, or so many have stored it that no earlier list
  /// can go on.
  [[nodiscard]] bool may_change_list() const;
  /// What this host has to tell the others now.
  [[nodiscard]] host_report own_report() const;
  /// With sparse links: the hosts that this one reaches, by what all have reported.
  [[nodiscard]] const host_set& reachable() const { return reachable_; }
  /// Whether a host above this one cannot go on for now.
  [[nodiscard]] bool waits_above() const { return waits_above_; }

  /// A node there has told what it proposes in `round`.
  notices proposed(std::size_t host, messages::round_number round, messages::time_point now);
  /// The root lives elsewhere now; `above` is as in the options.
  notices move_root(std::vector<bool> above, messages::time_point now) {
    options_.above = std::move(above);
    return wake(now);
  }
  /// The same, with all that follows from it.
  notices follow_root(const attendance_options& options, messages::time_point now);
  /// Takes the rule for enough hosts from these options.
  notices change_rule(const attendance_options& options, messages::time_point now) {
    options_.rule = options.rule;
    options_.back_within = options.back_within;
    return wake(now);
  }
  void give_up(std::string why) { given_up_ = std::move(why); }
  /// A round has closed here.
  void closed(messages::round_number round) { round_ = round; }
  /// The nodes here are done: nobody is waited for any more.
  void finish() { running_ = false; }
  notices wake(messages::time_point now);
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const;

  /// Whether no round waits for the nodes of a host.
  [[nodiscard]] bool gone(std::size_t host) const {
    const bool is_distant = !reachable_.empty() && !options_.speaks_with[host];
    return is_distant ? running_ && !reachable_[host] : peers_[host].gone;
  }
  /// Whether no round may close.
  [[nodiscard]] bool held() const { return held_since_.has_value(); }
  /// Why the run is to end with what it has; empty: it is not.
  [[nodiscard]] const std::string& given_up() const { return given_up_; }
  /// Whether it has given up because hosts that it needs have finished the run.
  [[nodiscard]] bool finished_elsewhere() const { return finished_elsewhere_; }

 private:
  [[nodiscard]] bool is_seat(std::size_t host) const {
    return host < options_.seats.size() && options_.seats[host];
  }

  struct peer {
    bool connected = false;
    bool heard = false;     ///< It has said how far it is, on this connection.
    bool done = false;      ///< Its nodes are: that it goes is no loss.
    bool left = false;      ///< It has said goodbye.
    bool finished = false;  ///< Its run has ended well, and not by a stop or a failure.
    bool gone = false;
    bool rejected = false;                          ///< By this host, or this host by it.
    bool took_part = false;                         ///< Its nodes have been in this run before.
    std::optional<messages::time_point> gone_at{};  ///< When a lost connection is given up.
    messages::round_number returned{};              ///< The last that had closed when it came back.
    bool stopped = false;                           ///< It has said goodbye, and is expected back.
    bool has_reported = false;
    host_report report{};
    std::string stored_list{};   ///< It outlasts the connection.
    std::string running_list{};  ///< If it is not the list of this host.
    bool moved = false;          ///< Its aggregators live here.
    std::optional<messages::time_point> moves_back_at{};
    std::optional<messages::time_point> stalled_at{};  ///< When its own waiting is long enough.
  };

  [[nodiscard]] bool is_ahead(std::size_t host) const;
  void miss(std::size_t host, messages::time_point now, notices& out);
  void lose(std::size_t host, const char* why, notices& out,
            run_cause cause = run_cause::host_left);
  void welcome(std::size_t host, notices& out);
  void judge(messages::time_point now, notices& out);
  void find_reachable();
  void move_aggregators(messages::time_point now, notices& out);
  void follow_waiting_above(notices& out);
  void pass_over_waiting(messages::time_point now, notices& out);
  [[nodiscard]] bool has_above() const;
  /// Those who count for the `rule`, and those who may come back if `hopeful`.
  [[nodiscard]] host_set present(bool hopeful) const;
  [[nodiscard]] std::vector<std::uint32_t> missing_hosts() const;
  [[nodiscard]] std::string names_of(const std::vector<std::uint32_t>& hosts) const;
  /// Whether the rule lacks updates, or the run lacks sites, without `host`.
  [[nodiscard]] bool is_needed(std::size_t host) const;
  [[nodiscard]] bool is_there(std::size_t host) const;
  /// Whether those who are there, and those who may come back if `hopeful`, can go on.
  [[nodiscard]] bool enough(bool hopeful) const;
  [[nodiscard]] std::string missing() const;

  [[nodiscard]] bool lacks_sites(bool hopeful) const;

  attendance_options options_;
  std::vector<peer> peers_;
  bool running_ = false;
  messages::round_number round_;
  std::optional<messages::time_point> held_since_;
  std::string given_up_;
  bool finished_elsewhere_ = false;
  host_set reachable_;  ///< Empty unless the links are sparse.
  std::string stored_list_;
  bool waits_above_ = false;
  bool has_announced_ = false;  ///< That it is held.
};

}  // namespace starling::actors
