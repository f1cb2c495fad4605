#pragma once

#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "actors/core/reports/member_report.hpp"
#include "actors/network/host/courier/courier_context.hpp"
#include "actors/network/host/evidence/list_witness.hpp"
#include "actors/network/host/evidence/witness.hpp"

namespace starling::actors {

/// What a member's report means for the couriers, by host: evidence to keep, offences to count.
std::vector<std::pair<std::size_t, courier_order>> orders_about(const member_report& by,
                                                                const plan& shared,
                                                                const host_settings& settings);

/// Keeps what the other host has signed, and shows it where that proves something.
class evidence_keeper {
 public:
  explicit evidence_keeper(const courier_context& peer) : peer_(peer) {}

  void restart(messages::wall_time greeted_at) {
    lists_.restart(greeted_at);
    unconfirmed_.clear();
    alive_at_ = greeted_at;
  }
  /// The process at the other end of this connection was running then, by its own clock.
  void note_alive(messages::wall_time at);
  /// `what` is a letter or its outline; either proof may be empty.
  void hear(const messages::dispatch& what, signed_update proof, signed_update list_proof);
  void complete(const messages::letter& what) {
    if (peer_.settings.on_evidence) witness_.complete(what);
  }
  void refuse(const update_refused& what);
  /// Sends the other host's shard list to all third hosts.
  void forward_list(const list_disputed& which);
  /// Passes a list that the other host has forwarded to the courier of its signer.
  void route_list(messages::forwarded_list what);
  void compare_list(const messages::forwarded_list& what);

 private:
  void report_conflict(const std::optional<list_witness::conflict>& found);

  const courier_context& peer_;
  witness witness_;
  list_witness lists_;
  messages::wall_time alive_at_{};
  /// By the time of the forwarded list, which a restarted process may have signed.
  std::multimap<messages::wall_time, list_witness::conflict> unconfirmed_;
};

}  // namespace starling::actors
