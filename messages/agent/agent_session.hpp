#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <utility>

#include "messages/security/replay_window.hpp"

namespace starling::messages {

using agent_key = std::array<unsigned char, 32>;
using agent_nonce = std::array<unsigned char, 16>;

/// Encrypts and authenticates what passes between a gateway and one agent, in place.
///
/// Each side greets with a number that it has never used; the key of the session comes of both and
/// the link key. So nothing of an earlier session opens, and no counter has to outlast a power cut.
///
/// RFC: 8439, ChaCha20-Poly1305. Bytes: docs/protocols/radio.md.
class agent_session {
 public:
  enum class side : unsigned char { gateway, agent };
  static constexpr std::size_t head_bytes = 4;
  static constexpr std::size_t tag_bytes = 16;

  /// `entropy`: drawn anew at each start.
  agent_session(side own, const agent_key& link_key, const agent_nonce& entropy)
      : link_key_(link_key), nonce_(entropy), side_(own) {}

  /// Ends the session, and writes the greeting of the next; returns its size.
  std::size_t greet(std::span<std::byte> block);
  static bool is_greeting(std::span<const std::byte> block);
  /// After `greet`, once: the session begins. `theirs` is a greeting.
  void meet(std::span<const std::byte> theirs);

  /// Where a message is written that is to be sealed in `block`.
  static std::span<std::byte> room_in(std::span<std::byte> block) {
    return block.subspan(head_bytes, block.size() - head_bytes - tag_bytes);
  }
  /// Seals the `size` bytes that are there. Returns the size of the block; 0 without a session.
  std::size_t seal(std::span<std::byte> block, std::size_t size);
  /// The message in it. Errors: empty where it is forged, damaged, replayed or of another session.
  std::span<const std::byte> open(std::span<std::byte> block);
  [[nodiscard]] bool is_open() const { return next_ != 0; }

  /// Authenticates a broadcast to this agent alone. A `number` must always mean the same bytes.
  [[nodiscard]] std::array<std::byte, tag_bytes> tag_for(std::span<const std::byte> broadcast,
                                                         std::uint32_t number) const;
  [[nodiscard]] bool vouches_for(std::span<const std::byte> broadcast, std::uint32_t number,
                                 std::span<const std::byte> tag) const;

  struct state {
    agent_key key{};
    replay_window::state seen{};
    std::uint32_t next = 0;
  };
  /// Ends the session here, and returns what `resume` needs.
  state suspend() { return {key_, seen_.save(), std::exchange(next_, 0)}; }
  void resume(const state& saved) {
    key_ = saved.key;
    seen_ = replay_window::restored(saved.seen);
    next_ = saved.next;
  }

 private:
  agent_key link_key_;
  agent_key key_{};
  agent_nonce nonce_;
  replay_window seen_;
  std::uint32_t next_ = 0;  ///< 0: no session, or its numbers are used up.
  side side_;
};

/// Encrypts or decrypts in place. A key must not be used with a `number` for two broadcasts.
void apply_broadcast_cipher(std::span<std::byte> bytes, const agent_key& key, std::uint32_t number);

}  // namespace starling::messages
