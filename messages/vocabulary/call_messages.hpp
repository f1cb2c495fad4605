#pragma once

#include <cstddef>
#include <cstdint>
#include <tuple>

#include "messages/types/shared_bytes.hpp"

// Requests to nodes and their replies, between two hosts: see docs/protocols/calls.md.

namespace starling::messages {

/// What a message of a call stream carries.
enum class call_kind : std::uint8_t {
  request,        ///< From the coordinator to a node.
  reply,          ///< What the node's handler returned.
  failure,        ///< Why the handler failed, as text.
  close,          ///< The coordinator sends no more requests.
  start_state,    ///< Before a run: which hosts have initial parameters.
  start_request,  ///< Asks for the initial parameters of host `node`.
  start_payload,  ///< The initial parameters of host `node`.
};
constexpr std::size_t enumerators(call_kind) {
  return 7;
}

/// A piece of a message. The pieces of one message are consecutive in their stream.
struct call_segment {
  call_kind kind = call_kind::request;
  std::uint64_t id = 0;  ///< Of the request.
  std::uint32_t node = 0;
  std::uint64_t size = 0;  ///< Bytes of the whole message.
  shared_bytes bytes{};    ///< At most `call_segment_max`.

  static constexpr auto name = "call_segment";
  static constexpr auto fields(auto& self) {
    return std::tie(self.kind, self.id, self.node, self.size, self.bytes);
  }
};
/// With its envelope, a segment fits into one parcel.
inline constexpr std::size_t call_segment_max = (std::size_t{1} << 20U) - 1024;

/// What a frame is for.
enum class call_signal : std::uint8_t {
  ack,     ///< Only says what was received.
  data,    ///< Carries a segment.
  probe,   ///< Answer, and say whether segments are missing.
  resend,  ///< Send everything from `received` on again.
};
constexpr std::size_t enumerators(call_signal) {
  return 4;
}

/// One frame of the reliable stream between two hosts.
struct call_frame {
  std::uint64_t session = 0;       ///< Of the sender; changes when it forgets the stream.
  std::uint64_t peer_session = 0;  ///< Of the receiver, as far as the sender knows; 0: unknown.
  std::uint64_t sequence = 0;      ///< Segments that the sender has sent before this frame.
  std::uint64_t received = 0;      ///< Segments that the sender has received in order.
  call_signal signal = call_signal::ack;
  call_segment segment{};  ///< Empty unless the signal is `data`.

  static constexpr auto name = "call_frame";
  static constexpr auto fields(auto& self) {
    return std::tie(self.session, self.peer_session, self.sequence, self.received, self.signal,
                    self.segment);
  }
};

}  // namespace starling::messages
