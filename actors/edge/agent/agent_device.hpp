#pragma once

#include "actors/edge/agent/agent.hpp"
#include "messages/agent/agent_identity.hpp"
#include "transports/framing/cobs.hpp"
#include "transports/framing/responder.hpp"

namespace starling::actors {

/// All of an agent but its board: the bytes of a serial line in, and out.
template <const messages::agent_profile& Profile, std::size_t Parameters>
class agent_device {
  static_assert(Parameters <= Profile.parameters_max,
                "more parameters than the profile has room for");

 public:
  /// Errors: none where the page is empty or of another profile.
  static std::optional<messages::agent_key> link_key_of(const messages::agent_identity& page) {
    if (page.magic != messages::agent_identity().magic || (page.signs != 0) != Profile.signs)
      return std::nullopt;
    if constexpr (Profile.signs) return messages::agreed_link_key(page.secret, page.gateway);
    return page.secret;
  }

  /// `entropy`: never the same at two starts. `memory` must outlive it.
  agent_device(const messages::agent_key& link_key, const messages::agent_key& signing_seed,
               const messages::agent_nonce& entropy, agent_memory<Parameters>& memory)
      : member(memory), session_(messages::agent_session::side::agent, link_key, entropy) {
    if constexpr (Profile.signs) {
      messages::agent_key verification;
      crypto_sign_ed25519_seed_keypair(verification.data(), signing_.data(), signing_seed.data());
    }
  }

  /// Calls `put` with each byte of the answer. `wired`: samples are taken from the line. Nothing
  /// vouches for those, so it must be false where a stranger can write to it.
  void hear(std::byte next, bool wired, auto&& put) {
    using transports::line_port;
    if (!frames_.take(next)) return;
    const auto send = [&](std::span<const std::byte> payload) {
      write_cobs_frame(frames_.port(), payload, put);
    };
    if (frames_.port() == line_port::radio) {
      link_.hear(
          frames_.payload(), [this](auto block, auto room) { return answer(block, room); }, send);
    } else if (frames_.port() == line_port::sensor && wired) {
      member.observe(frames_.payload());
    } else if (frames_.port() == line_port::echo) {
      send({});
    }
  }

  agent member;

 private:
  /// An empty answer says that the block did not open.
  std::size_t answer(std::span<std::byte> block, std::span<std::byte> out) {
    if (session_.is_greeting(block)) {
      const auto size = session_.greet(out);
      session_.meet(block);
      return size;
    }
    const auto message = session_.open(block);
    if (message.empty()) return 0;
    const auto room = session_.room_in(out);
    auto size = member.answer(message, room.first(room.size() - messages::agent_signature_bytes));
    if constexpr (Profile.signs) {
      auto* text = reinterpret_cast<unsigned char*>(room.data());
      crypto_sign_ed25519_detached(text + size, nullptr, text, size, signing_.data());
      size += messages::agent_signature_bytes;
    }
    return session_.seal(out, size);
  }

  transports::cobs_reader<Profile.packet_bytes_max> frames_;
  transports::responder<Profile.packet_bytes_max> link_;
  messages::agent_session session_;
  std::array<unsigned char, Profile.signs ? crypto_sign_ed25519_SECRETKEYBYTES : 0> signing_{};
};

}  // namespace starling::actors
