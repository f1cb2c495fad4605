#pragma once

#include <optional>
#include <vector>

#include "transports/framing/responder.hpp"

namespace starling::transports {

/// The gateway's end of a link, opposite a `responder`: sends a block and fetches the answer. For
/// what is lost it sends or asks for as many new parity symbols, so nobody has to say which ones
/// (hybrid ARQ with incremental redundancy).
class poller {
 public:
  /// What the link takes at present.
  struct limits {
    std::size_t payload_max;
    std::size_t symbol_bytes_max;
    std::size_t answers_max;                 ///< Packets for one poll; 1 or more.
    std::size_t downlink_max = payload_max;  ///< `payload_max` is then that of the answers.
  };
  struct turn {
    std::vector<std::byte> packet;
    std::size_t answers = 0;  ///< How many packets it allows the other side.
    fragment_poll poll{};     ///< What the packet asks for, if it allows answers.
  };

  explicit poller(bool ts004) : code_(ts004 ? fragment_head::ts004 : 0) {}

  /// Gives up what was under way. `block`: at most `agent_block_bytes_max`.
  void ask(std::span<const std::byte> block);
  turn next(const limits& link);
  reassembler::outcome hear(std::span<const std::byte> packet);
  /// Drops what has come of the answer; the next polls ask for all of it. False: nothing had.
  bool drop_answer();
  /// Once `hear` has said that it is whole.
  std::span<std::byte> answer() { return answer_.block(); }

 private:
  std::uint8_t code_;
  std::vector<std::byte> block_;
  fragment_head head_;       ///< Of the next fragment.
  std::size_t cut_for_ = 0;  ///< The `symbol_bytes_max` that both blocks are cut for; 0: not yet.
  std::size_t unsent_ = 0;   ///< Symbols before the next poll.
  std::uint8_t wanted_ = 0;  ///< The next symbol of the answer.
  reassembler answer_;
};

}  // namespace starling::transports
