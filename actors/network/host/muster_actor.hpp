#pragma once

#include <cstdint>
#include <future>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <caf/typed_event_based_actor.hpp>

#include "actors/network/host/muster.hpp"
#include "actors/network/host/postings/posting_board.hpp"
#include "actors/network/host/settings/host_handles_actor.hpp"
#include "actors/network/membership/attendance.hpp"

namespace starling::actors {

/// Begins the run when the hosts are ready and tells when all are done; meanwhile tells the members
/// here, by `host_presence`, for whom not to wait.
class muster_actor : public muster_handle::base {
 public:
  /// `over` is fulfilled when this host may go: empty, or why nothing began, or went on.
  muster_actor(caf::actor_config& config, muster_options options,
               std::shared_ptr<const wiring> wires, supervisor_handle supervisor,
               std::shared_ptr<std::promise<farewell>> over, const host_settings& settings);

  behavior_type make_behavior() override;
  void on_exit() override { wires_.reset(); }

 private:
  void carry_out(const muster::effects& todo);
  void note(const attendance::notices& news);
  void hear(host_told_notices said);
  void publish(posting_wanted what);
  void hear(host_posted said);
  /// Whether this host and that one can exchange cosignatures.
  [[nodiscard]] bool cosigns_with(std::size_t host) const;
  void send_cosign(std::size_t host, std::vector<std::uint8_t> message);
  /// To all hosts that are connected, but those two.
  void pass_on(const messages::posting& what, std::size_t from, std::size_t author);
  void tell_result(std::vector<std::uint8_t> result);
  void wake();
  /// Tells the user, now and then, of a host that holds a round by working.
  void note_working(std::size_t host);
  void arm(std::optional<messages::time_point> next);

  muster_options options_;
  std::optional<muster> core_;  // from the first message on: it needs the clock
  attendance others_;
  news_callback on_news_;
  std::shared_ptr<const messages::notices> notices_;
  std::shared_ptr<const own_identity> self_;
  std::shared_ptr<topics> said_;
  std::shared_ptr<audit_log> audit_;
  posting_board board_;
  std::optional<messages::time_point> armed_;
  std::map<std::size_t, messages::time_point> report_work_at_;  ///< By host, in this round.
  std::shared_ptr<const wiring> wires_;
  supervisor_handle supervisor_;
  std::shared_ptr<std::promise<farewell>> over_;
  std::map<std::size_t, std::vector<std::uint8_t>> results_;  ///< By host.
};

}  // namespace starling::actors
