#pragma once

#include "actors/edge/agent/broadcast_receiver.hpp"
#include "messages/agent/agent_identity.hpp"
#include "transports/framing/cobs.hpp"
#include "transports/framing/responder.hpp"

namespace starling::actors {

/// What an agent needs to go on with its session after a reset.
struct saved_session {
  messages::agent_session::state session{};
  messages::agent_group group{};
};

/// All of an agent but its board: the bytes of a serial line or a radio's packets in, and out.
/// Firmware that only trains saves the code that keeps a model during a run.
template <const messages::agent_profile& Profile, std::size_t Parameters, bool Predicts = true>
class agent_device {
  static_assert(Parameters <= Profile.parameters_max,
                "more parameters than the profile has room for");
  static constexpr std::size_t address_bytes = sizeof(messages::agent_address);
  static constexpr auto member_answer = Predicts ? &agent::answer : &agent::answer_as_trainer;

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
      : member(memory),
        address_(messages::agent_address::of_agent(link_key)),
        session_(messages::agent_session::side::agent, link_key, entropy) {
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
    if (frames_.port() == line_port::radio || frames_.port() == line_port::addressed) {
      hear_packet(frames_.payload(), frames_.port() == line_port::addressed, send);
    } else if (frames_.port() == line_port::sensor && wired) {
      member.observe(frames_.payload());
    } else if (frames_.port() == line_port::echo) {
      send({});
    }
  }

  /// Calls `send` with each packet of the answer. Once its gateway has used its address, packets
  /// without one are for another agent on the same channel.
  void hear_packet(std::span<const std::byte> packet, bool has_address, auto&& send) {
    if (has_address) {
      if (packet.size() < address_bytes) return;
      const auto to = messages::agent_address::of_packet(packet);
      packet = packet.subspan(address_bytes);
      if (to != address_) {
        if (to == broadcast_.group().address) broadcast_.take(packet, member.spare_memory());
        return;
      }
      is_addressed_ = true;
    } else if (is_addressed_) {
      return;
    }
    const auto send_with_address = [&](std::span<const std::byte> reply) {
      std::array<std::byte, address_bytes + Profile.packet_bytes_max> room;
      const auto from = address_.uplink();
      std::memcpy(room.data(), &from, address_bytes);
      std::memcpy(&room[address_bytes], reply.data(), reply.size());
      send(std::span(room)
               .first(address_bytes + reply.size())
               .subspan(has_address ? 0 : address_bytes));
    };
    link_.hear(
        packet, [this](auto block, auto room) { return answer(block, room); }, send_with_address);
  }

  [[nodiscard]] messages::agent_address address() const { return address_; }
  [[nodiscard]] bool has_session() const { return session_.is_open(); }
  /// Ends the session here, so that only the result can continue it.
  saved_session suspend() { return {session_.suspend(), broadcast_.group()}; }
  /// At most once for each result of `suspend`, or nonces repeat.
  void resume(const saved_session& saved) {
    session_.resume(saved.session);
    broadcast_.join(saved.group);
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
    auto size = answer_message(message, room.first(room.size() - messages::agent_signature_bytes));
    if constexpr (Profile.signs) {
      auto* text = reinterpret_cast<unsigned char*>(room.data());
      crypto_sign_ed25519_detached(text + size, nullptr, text, size, signing_.data());
      size += messages::agent_signature_bytes;
    }
    return session_.seal(out, size);
  }

  std::size_t answer_message(std::span<const std::byte> message, std::span<std::byte> room) {
    using messages::agent_status;
    if (messages::use_broadcast order; decode_for_agent(message, order) && order.chunks > 0 &&
                                       order.chunks <= messages::broadcast_chunks_max) {
      if (const auto held = broadcast_.gaps(order); !held.empty())
        return encode_for_agent(messages::held_chunks{held}, room);
      if (!broadcast_.apply(order, session_, member))
        return member.status(agent_status::bad_broadcast, room);
      return order.then.empty() ? member.status(agent_status::fine, room)
                                : (member.*member_answer)(order.then, room);
    }
    broadcast_.forget();
    if (messages::set_up_in_group joined;
        decode_for_agent(message, joined) && joined.group.size() == sizeof(messages::agent_group)) {
      messages::agent_group group;
      std::memcpy(&group, joined.group.data(), sizeof group);
      broadcast_.join(group);
    }
    return (member.*member_answer)(message, room);
  }

  messages::agent_address address_;
  bool is_addressed_ = false;
  broadcast_receiver broadcast_;
  transports::cobs_reader<address_bytes + Profile.packet_bytes_max> frames_;
  transports::responder<Profile.packet_bytes_max> link_;
  messages::agent_session session_;
  std::array<unsigned char, Profile.signs ? crypto_sign_ed25519_SECRETKEYBYTES : 0> signing_{};
};

}  // namespace starling::actors
