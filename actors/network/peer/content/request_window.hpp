#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "messages/protocols/peer_messages.hpp"
#include "messages/timing/rtt_estimator.hpp"
#include "messages/types/time.hpp"

namespace starling::actors {

/// A request that was sent and is not yet answered.
struct open_request {
  std::uint64_t number = 0;
  messages::content_id id;
  std::optional<std::uint32_t> chunk;  ///< None: it asks for the manifest.
  messages::time_point sent;
  int overtaken = 0;  ///< Later chunks that have arrived.
};

/// The open requests on one link: how many chunks may be under way, and which requests were lost.
///
/// The window grows while answers come about as fast as the fastest did, and shrinks when they
/// queue, so messages never wait long behind chunks. Time alone never marks a request as lost: only
/// the answers to later requests or to a probe do. A slow line therefore carries nothing twice.
///
/// RFC: 9002, sections 6.1.1 and 6.2 (packet threshold, probe timeout); 6817 (delay as the signal).
class request_window {
 public:
  static constexpr std::size_t chunks_min = 2;
  static constexpr std::size_t chunks_max = 64;

  [[nodiscard]] bool has_room() const;
  [[nodiscard]] bool is_open(std::uint64_t number) const;
  /// Numbers must rise.
  void add(const open_request& request) { open_.push_back(request); }
  /// Forgets all requests for an item.
  void remove(const messages::content_id& id);

  /// Closes and returns the chunk request of this number, if it is open.
  std::optional<open_request> on_chunk(std::uint64_t number, messages::time_point now);
  /// Closes and returns the requests that too many later ones have overtaken.
  std::vector<open_request> take_overtaken();

  /// When to send a probe; none while no request is open.
  [[nodiscard]] std::optional<messages::time_point> probe_deadline() const;
  void on_probe_sent(messages::time_point now) { last_probe_ = now; }
  /// Closes and returns the requests that were sent before the probe of this number.
  std::vector<open_request> on_probe_reply(std::uint64_t number);

 private:
  void adapt(messages::duration round_trip);

  std::vector<open_request> open_;  ///< In the order of their numbers.
  std::size_t chunks_ = 4;
  messages::rtt_estimator<messages::duration> rtt_;
  messages::duration min_rtt_ = messages::duration::max();
  messages::time_point last_probe_ = messages::time_point::min();
};

}  // namespace starling::actors
