#pragma once

#include "actors/edge/agent/agent.hpp"
#include "messages/agent/broadcast_format.hpp"

namespace starling::actors {

/// Collects the chunks of a broadcast in the agent's spare memory. Anybody can send chunks, so they
/// are used only when the agent's own session has vouched for all of them.
class broadcast_receiver {
 public:
  void join(const messages::agent_group& group) { group_ = group; }
  [[nodiscard]] const messages::agent_group& group() const { return group_; }
  /// After anything else has used that memory.
  void forget() {
    chunk_bytes_ = 0;
    received_ = {};
  }

  /// `packet`: without its address.
  void take(std::span<const std::byte> packet, std::span<std::byte> memory) {
    messages::chunk_head head;
    if (packet.size() <= sizeof head) return;
    std::memcpy(&head, packet.data(), sizeof head);
    const auto chunk = packet.subspan(sizeof head);
    const std::size_t index = head.index;
    if (index >= messages::broadcast_chunks_max || (index + 1) * chunk.size() > memory.size())
      return;
    if (head.number != number_ || chunk.size() != chunk_bytes_) forget();
    number_ = head.number;
    chunk_bytes_ = chunk.size();
    std::memcpy(&memory[index * chunk.size()], chunk.data(), chunk.size());
    received_[index / 8] |= std::byte{1} << (index % 8);
  }

  /// A bit for each chunk that it holds; empty if it holds all. `order` is within the limits.
  std::span<const std::byte> gaps(const messages::use_broadcast& order) {
    if (static_cast<std::uint8_t>(order.number) != number_) forget();
    for (std::size_t i = 0; i < order.chunks; ++i) {
      if ((received_[i / 8] >> (i % 8) & std::byte{1}) == std::byte{0})
        return std::span(received_).first((order.chunks + 7) / 8);
    }
    return {};
  }

  /// Once there are no gaps. False, with the model unchanged, if a chunk is not the gateway's.
  bool apply(const messages::use_broadcast& order, const messages::agent_session& session,
             agent& member) {
    const auto bytes = member.spare_memory().first(order.chunks * chunk_bytes_);
    forget();
    messages::broadcast_head head;
    if (bytes.size() < sizeof head || !session.vouches_for(bytes, order.number, order.tag))
      return false;
    messages::apply_broadcast_cipher(bytes, group_.key, order.number);
    std::memcpy(&head, bytes.data(), sizeof head);
    return head.change_bytes <= bytes.size() - sizeof head &&
           member.take_change(bytes.subspan(sizeof head, head.change_bytes), head.from_zeros != 0,
                              head.checksum);
  }

 private:
  messages::agent_group group_{};
  std::size_t chunk_bytes_ = 0;
  std::uint8_t number_ = 0;
  std::array<std::byte, messages::broadcast_chunks_max / 8> received_{};
};

}  // namespace starling::actors
