#pragma once

#include <map>
#include <memory>
#include <optional>

#include "actors/core/plan/plan.hpp"
#include "actors/network/host/postings/posting_board.hpp"
#include "actors/network/host/settings/host_notes.hpp"
#include "actors/network/host/settings/host_settings.hpp"
#include "actors/network/membership/attendance.hpp"

namespace starling::actors {

/// Connects an `attendance` with the other hosts: sends and receives their `host_report`s, moves
/// the aggregators as the root says, and watches for a new list. See docs/protocols/healing.md.
class host_healing {
 public:
  /// The references outlive it.
  host_healing(std::shared_ptr<const plan> shared, const host_settings& settings,
               host_environment& io, attendance& others, posting_board& board);

  void connected(std::size_t host);
  /// With sparse links, a report arrives once from each neighbour.
  [[nodiscard]] bool is_known(const messages::posting& report) const;
  [[nodiscard]] attendance::notices hear(const host_posted& said);
  /// Looks for a new list when that is due.
  [[nodiscard]] attendance::notices wake();
  /// After each event. `is_ready`: with sparse links, the first report need wait no longer.
  void publish(bool is_ready);
  void say_stopping();
  /// Whether this host or one that has reported has run an earlier list, and none since.
  [[nodiscard]] bool follows_earlier_list() const { return follows_earlier_list_; }
  /// Tells the members where the aggregators live. Returns whether they must look again.
  bool place_aggregators();
  /// True once, when the run is to be interrupted for a new list.
  bool take_list_change();
  /// True once: the run is to be interrupted, because the other hosts have finished it.
  bool take_stale_checkpoint();
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const;

 private:
  void send_report(host_report report);
  void send_to_all(const messages::posting& what, std::size_t except);

  std::shared_ptr<const plan> plan_;
  const host_settings* settings_;
  host_environment* io_;
  attendance* others_;
  posting_board* board_;
  std::size_t here_;
  std::optional<host_report> told_;
  /// By author, the latest report: this host's own, and with sparse links those of all.
  std::map<std::size_t, messages::posting> reports_;
  std::optional<messages::time_point> publish_at_;
  messages::time_point published_{};
  std::size_t root_;  ///< Whose `moved_` is in force.
  std::vector<std::uint32_t> moved_;
  bool must_call_again_ = false;
  bool is_stale_ = false;
  bool ran_earlier_list_;
  bool follows_earlier_list_;
  std::shared_ptr<const host_lists> stored_;
  std::optional<messages::time_point> read_lists_at_;
};

}  // namespace starling::actors
