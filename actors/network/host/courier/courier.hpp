#pragma once

#include <optional>
#include <string>

#include "actors/network/host/courier/evidence_keeper.hpp"
#include "actors/network/host/courier/guest_relay.hpp"
#include "actors/network/host/courier/host_dialer.hpp"
#include "actors/network/host/courier/host_stream.hpp"
#include "actors/network/host/courier/peer_gate.hpp"
#include "actors/network/host/courier/spending_exchange.hpp"

namespace starling::actors {

/// Carries all that this host and one other say to each other: connects, shakes hands, admits or
/// rejects, and routes what arrives. It has no clock, socket or actor of its own.
class courier {
 public:
  /// `dials`: this host is the one that connects.
  courier(courier_context peer, bool dials);
  courier(const courier&) = delete;
  courier& operator=(const courier&) = delete;
  ~courier() = default;

  /// The owner calls it once for each timer to begin with.
  void wake(courier_environment::timer which);
  void carry_out(courier_order order);

  /// `to` is 0 if the attempt has failed. `is_channel`: the answer will come on `to`, or `to`
  /// closes.
  void dialled(connection_id to, bool is_channel, const std::string& why);
  /// The other host has connected, and greets first.
  void visited(connection_id from, const messages::greeting& said);
  void receive(connection_id from, messages::host_frame what);
  void closed(connection_id which);
  /// Whether the owner must still know this connection.
  [[nodiscard]] bool uses(connection_id which) const {
    return which == remote_ || which == pending_ || which == gone_ || which == lingering_;
  }

 private:
  void transmit(connection_id on, messages::host_frame what);
  void close(connection_id which, messages::duration after = {});
  void connect();
  /// Whether the earlier host of the two tries to connect now, in case that it has moved.
  [[nodiscard]] bool may_dial_back();
  void tick();
  void relay(errand_under_way what);
  void welcome(connection_id from, const messages::greeting& said,
               const messages::agreement_pair& own, bool answer);
  void begin();
  /// Hosts that do not meet the one with the earlier defaults learn of them in this way.
  void announce_news();
  void announce(std::string_view topic, const std::string& content);
  /// Tells the muster of the connection, and lets updates pass.
  void admit();
  /// Sends the reason, and closes the connection once that has had time to arrive.
  void reject(connection_id who);
  void lose();
  /// Whether the other host is banned; then it is disconnected.
  bool keep_out();
  void offend(std::string_view how);
  void open(frame came);
  /// Returns whether the message belongs to the handshake, or ends the connection.
  bool negotiate(const messages::dispatch& what);
  /// Returns whether the connection goes on.
  bool conclude_comparison(const input_comparison::findings& found);
  void route(messages::dispatch what);
  [[nodiscard]] bool is_sound(const messages::letter& what) const;
  void deliver(messages::letter what);
  [[nodiscard]] messages::greeting greeting(const messages::agreement_pair& own) {
    return gate_.line().greeting(peer_.here().name, own, peer_.io->wall_clock());
  }

  courier_context peer_;
  peer_gate gate_{peer_};
  host_dialer dialer_{peer_};
  evidence_keeper evidence_{peer_};
  spending_exchange spending_{peer_};
  host_stream stream_;
  guest_relay relay_{.closing = true};
  std::optional<messages::agreement_pair> offered_;  ///< For the greeting that was sent last.
  std::string found_;  ///< Where the host says that it listens, if the file does not.
  messages::time_point greeting_sent_{};
  std::string binding_;  ///< Of `remote_`.
  connection_id remote_ = 0;
  connection_id pending_ = 0;  ///< A channel on which nobody has answered the greeting yet.
  connection_id gone_ = 0;
  connection_id greeted_on_ = 0;
  connection_id lingering_ = 0;  ///< Carries a rejection, and is closed later.
  /// Until this host has closed so many rounds, the other may have restarted and lost its votes.
  std::uint64_t votes_unproven_until_ = 0;
  messages::time_point dials_back_at_{};
  bool has_dialled_back_ = false;  ///< Then the other host may lack the address of this one.
  bool dials_;
  bool connecting_ = false;
  bool unanswered_ = false;  ///< The last greeting has led to no connection.
  bool admitted_ = false;
  bool has_compared_ = false;  ///< The first message of this connection has arrived.
};

}  // namespace starling::actors
