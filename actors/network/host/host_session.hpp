#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/network/failover/root_failover.hpp"
#include "actors/network/host/host_healing.hpp"
#include "actors/network/host/muster.hpp"
#include "actors/network/host/postings/posting_board.hpp"
#include "actors/network/host/settings/host_notes.hpp"
#include "actors/network/membership/attendance.hpp"

namespace starling::actors {

/// The run in this process, as its `host_session` reaches it.
class session_environment : public host_environment {
 public:
  virtual void wake_at(messages::time_point when) = 0;
  virtual void to_monitor(host_event event) = 0;
  virtual void interrupt() = 0;
  /// As `start_swarm`.
  virtual void wake_members(bool late, bool new_term) = 0;
  /// Called once, when this host may go.
  virtual void depart(farewell how) = 0;
};

/// All that concerns a host as a whole during a run: when it begins and ends, who is there, where
/// the root is, postings and cosignatures. The couriers report to it.
class host_session {
 public:
  host_session(muster_options options, std::shared_ptr<const plan> shared, host_settings settings,
               session_environment& io);

  void hear(const host_line& line);
  void hear(const host_said& said);
  void hear(host_proposed what);
  void hear(host_told_notices said);
  void hear(host_posted said);
  void hear(const host_called& what);
  void publish(posting_wanted what);
  void closed(messages::round_number round);
  void finish(swarm_done how);
  void wake();
  [[nodiscard]] const attendance& others() const { return others_; }

 private:
  void carry_out(const muster::effects& todo);
  void note(const attendance::notices& news);
  bool share_presence();
  void follow_root();
  /// After each event: reports to the others, and acts on what they have reported.
  void heal();
  void explain_healing();
  /// A courier may have found that the run has the earlier defaults.
  void follow_rule();
  void hear_status(const host_said& said);
  /// With sparse links: whether a report of activity is passed on.
  bool relays_activity();
  void begin_repair(std::size_t host);
  [[nodiscard]] bool cosigns_with(std::size_t host) const;
  void send_cosign(std::size_t host, std::vector<std::uint8_t> message);
  /// To all hosts that are connected, but those two.
  void pass_on(const messages::posting& what, std::size_t from, std::size_t author);
  void tell_result(std::vector<std::uint8_t> result);
  /// Tells the user, now and then, of a host that holds a round by working.
  void note_working(std::size_t host);
  /// Charges a report of activity to its host. False once that has used up `rounds.work_max`.
  bool accept_activity(std::size_t host);
  void arm(std::optional<messages::time_point> next);

  muster_options options_;
  std::shared_ptr<const plan> plan_;
  host_settings settings_;
  session_environment* io_;
  muster muster_;
  attendance others_;
  posting_board board_;
  host_healing healing_;
  std::optional<root_failover> failover_;
  std::optional<messages::time_point> armed_;
  std::map<std::size_t, messages::time_point> report_work_at_;  ///< By host, in this round.
  std::map<std::size_t, messages::time_point> worked_at_;
  std::map<std::size_t, std::vector<std::uint8_t>> results_;  ///< By host.
  /// By host: messages may have been lost, so until then its nodes are asked again even if they
  /// work.
  std::map<std::size_t, messages::time_point> repair_until_;
  struct claimed_work {
    messages::time_point reported_at;
    messages::duration total{};
  };
  std::map<std::size_t, claimed_work> claimed_;  ///< By host, in this round.
  bool departed_ = false;
  bool was_waiting_ = false;
  std::optional<std::size_t>
      ended_root_;  ///< It has reported its result, perhaps before the last round.
  messages::time_point enough_at_{};  ///< When the hosts were last known to be enough.
  bool has_explained_ = false;
  std::uint64_t last_closed_ = 0;
  /// After a late start or a lost connection: for how many rounds it tells all how far it is.
  unsigned announcements_left_ = 0;
  std::optional<messages::time_point> announce_at_;
  messages::time_point relayed_at_{};
};

}  // namespace starling::actors
