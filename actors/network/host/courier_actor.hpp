#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <caf/typed_event_based_actor.hpp>

#include "actors/network/host/bans/rejection.hpp"
#include "actors/network/host/bulk/bulk_receiver.hpp"
#include "actors/network/host/bulk/bulk_sender.hpp"
#include "actors/network/host/bulk/dispatch_queue.hpp"
#include "actors/network/host/evidence/list_witness.hpp"
#include "actors/network/host/evidence/witness.hpp"
#include "actors/network/host/settings/host_counters.hpp"
#include "actors/network/host/settings/host_handles_actor.hpp"
#include "actors/network/host/settings/host_settings.hpp"
#include "actors/network/host/wire/frame_queue.hpp"
#include "actors/network/host/wire/link_meter.hpp"
#include "actors/network/host/wire/sealed_line.hpp"
#include "actors/network/host/wire/transfer_progress.hpp"

namespace starling::actors {

/// Carries all that this process and one other say to each other: seals, cuts into parcels, paces
/// by the other's credit, and the way back. Connects, and connects again, where it is the one to do
/// so.
class courier_actor : public courier_handle::base {
 public:
  /// `connector`: null where the other host connects.
  courier_actor(caf::actor_config& config, std::size_t host, std::shared_ptr<const wiring> wires,
                const host_settings& settings, muster_handle muster, connector_handle connector);

  behavior_type make_behavior() override;
  void on_exit() override;

 private:
  void connect();
  void try_later();
  void await_connection();
  void greet(const reception_found& found);
  void knock();
  void answer(const messages::greeting& knock, std::size_t by);
  void open_way(std::size_t by);
  void carry(errand_under_way& what);
  void pass_on(messages::errand what);
  bool seat(const messages::greeting& said);
  bool welcome(const caf::strong_actor_ptr& from, const messages::greeting& said,
               const messages::agreement_pair& own, bool answer);
  /// Why the peer that has just proved its key is not admitted; none: it is.
  std::optional<rejection> judge(const messages::greeting& said);
  /// Sends the reason, and closes the connection once that has had time to arrive.
  void reject(const caf::strong_actor_ptr& who, const rejection& why);
  /// Whether the other host rejects this one with it; any other message shows that it does not.
  bool take_rejection(const messages::dispatch& what);
  void postpone_connecting();
  /// Whether the other host is a guest who was not the last on its seat.
  bool record_guest();
  void poll_bans();
  void report(std::string_view news) const;
  void begin();
  /// Tells the muster of the connection, and lets updates pass.
  void admit();
  /// Admits or rejects the other host by its first message. Returns whether that is used up.
  bool compare_settings(const messages::dispatch& what);
  void lose();
  /// Whether the other host is kept out; then it is disconnected.
  bool keep_out();
  /// The other host has done what no honest one does.
  void offend(std::string_view how);
  /// Sends the other host's shard list to all third hosts.
  void forward_list(const list_disputed& which);
  /// Passes a list that the other host has forwarded to the courier of its signer.
  void route_list(messages::forwarded_list what);
  void take_list(list_in_transit what);
  void report_conflict(const std::optional<list_witness::conflict>& found);
  /// Whether as many hosts are connected as may be.
  [[nodiscard]] bool is_full() const;
  [[nodiscard]] bool is_here(const caf::strong_actor_ptr& who) const;
  void dismiss(const caf::strong_actor_ptr& who);
  void post(messages::letter what);
  [[nodiscard]] host_counters::one_host* counted() const;
  void show(const messages::dispatch& what) const;
  void tell(messages::dispatch what);
  void put_out(messages::dispatch what);
  void pump();
  /// Seals the next waiting message. False: none waits.
  bool seal_next();
  /// Null unless it is a chunk that needs no envelope.
  [[nodiscard]] const messages::chunk* bare_chunk(const messages::dispatch& what) const;
  void count_sent(std::size_t bytes) const;
  void fit_to_model();
  /// Tells the user `news` about the other host, unless `told`, which it sets.
  void report_once(bool& told, std::string_view news) const;
  void take(messages::parcel& piece);
  /// Keeps the default deadline from passing while a tensor moves, in either direction.
  void note_transfer(std::uint64_t bytes);
  /// Counts it, and tells the user of the first of its kind since the last connection.
  void note_failure(const connection_failure& what);
  void note_unreached(const std::string& error);
  void close_later(const caf::strong_actor_ptr& who);
  void open(frame came);
  void route(messages::dispatch what);
  void take(bulk_receiver::outcome put_together);
  [[nodiscard]] bool sound(const messages::letter& what) const;
  void deliver(messages::letter& what);
  [[nodiscard]] messages::greeting greeting(const messages::agreement_pair& own) const;
  [[nodiscard]] const host_options& here() const;

  std::size_t host_;
  std::shared_ptr<const wiring> wires_;
  muster_handle muster_;
  connector_handle connector_;
  messages::attestation attest_;
  news_callback on_news_;
  evidence_callback on_evidence_;
  outgoing_callback on_outgoing_;
  std::shared_ptr<const messages::notices> notices_;
  std::shared_ptr<ban_list> bans_;
  std::optional<rejection> rejected_here_;   ///< Why this host rejects the other.
  std::optional<rejection> rejected_there_;  ///< Why the other host rejects this one.
  messages::time_point retry_after_{};       ///< No connection is attempted before.
  caf::actor_addr lingering_;                ///< Carries a rejection, and is ended later.
  std::string last_guest_;                   ///< Its peer id.
  std::uint64_t offences_ = 0;
  std::uint64_t attempts_ = 0;  ///< To reach it, since it was last connected.
  std::string found_;           // where the host says that it listens, if the file does not
  frame_limits limits_;
  std::shared_ptr<const own_identity> self_;
  line_terms terms_;
  std::optional<sealed_line> line_;  ///< Always there; a seat gets a new one with each guest.
  std::optional<messages::agreement_pair> offered_;  // made for the greeting that was sent last
  dispatch_queue outbox_{0};
  frame_queue queue_;  // the frame that is being sent
  frame_assembly assembly_;
  link_meter meter_;
  messages::time_point receiving_until_{};
  transfer_progress progress_;
  std::array<bool, connection_failure::names.size()> told_failure_{};
  std::optional<messages::time_point> unreached_since_;
  bool within_machine_;    // nobody else can listen to the connection
  std::size_t taken_ = 0;  // bytes of parcels that the other host has no credit for yet
  bulk_sender cutter_;
  bulk_receiver gatherer_;
  witness witness_;  // hears nothing where nobody is to be shown evidence
  list_witness lists_;
  remote_courier_handle remote_;   // null: no connection
  relay_handle way_;               // to another guest
  caf::actor_addr gone_;           // who was there before
  caf::strong_actor_ptr pending_;  // a channel on which nobody has answered the greeting yet
  std::optional<setting_map> binding_;
  news_callback on_mismatch_;
  std::string mismatch_;  ///< As it was last reported.
  bool admitted_ = false;
  bool connecting_ = false;
  bool unanswered_ = false;  // the last greeting has led to no connection
  bool speaks_v2_ = false;   // of the other host, by its last greeting
  bool told_dropped_ = false;
  bool told_too_large_ = false;
};

}  // namespace starling::actors
