#pragma once

#include <tuple>

#include "messages/codec/msgpack_reader.hpp"
#include "messages/codec/msgpack_writer.hpp"

// What a gateway asks of an agent, and the answers. Each is a msgpack array: its kind, then its
// fields. Bytes are views of what was decoded. See docs/protocols/radio.md.

namespace starling::messages {

/// The shape of the model. Changes are added to the agent's model if that has the checksum, and
/// else to zeros. Answer: `set_up_status`.
struct set_up_agent {
  std::uint32_t inputs = 0;
  std::uint32_t hidden = 0;  ///< 0: softmax regression.
  std::uint32_t classes = 0;
  std::uint32_t checksum = 0;

  static constexpr std::uint8_t kind = 0;
  static constexpr auto fields(auto& self) {
    return std::tie(self.inputs, self.hidden, self.classes, self.checksum);
  }
};

/// The same, for an agent that shares its modem.
struct set_up_in_group {
  set_up_agent shape;
  std::span<const std::byte> group;  ///< An `agent_group`.

  static constexpr std::uint8_t kind = set_up_agent::kind;
  static constexpr auto fields(auto& self) {
    return std::tuple_cat(set_up_agent::fields(self.shape), std::tie(self.group));
  }
};

/// A part of the way from the agent's model to the swarm's. Answer: `agent_status`.
struct model_part {
  std::span<const std::byte> change;

  static constexpr std::uint8_t kind = 1;
  static constexpr auto fields(auto& self) { return std::tie(self.change); }
};

/// Answer: the first `update_part`.
struct train_agent {
  std::uint32_t round = 0;
  std::uint32_t steps = 0;          ///< Of one sample each.
  std::uint32_t learning_rate = 0;  ///< q20.
  std::uint32_t fixed_point = 0;    ///< 0: in float32.
  std::uint32_t coding = 0;         ///< A `change_coding`.
  std::uint32_t keep = 0;           ///< How many gradients are told.
  std::uint32_t drift = 0;          ///< q20: the change of the loss that is worth an update.

  static constexpr std::uint8_t kind = 2;
  static constexpr auto fields(auto& self) {
    return std::tie(self.round, self.steps, self.learning_rate, self.fixed_point, self.coding,
                    self.keep, self.drift);
  }
};

/// Answer: the next `update_part`.
struct send_next_part {
  std::uint32_t round = 0;

  static constexpr std::uint8_t kind = 3;
  static constexpr auto fields(auto& self) { return std::tie(self.round); }
};

struct agent_status {
  enum : std::uint32_t { fine, not_understood, too_large, bad_broadcast };
  std::uint32_t problem = fine;
  std::uint32_t checksum = 0;  ///< Of its model.

  static constexpr std::uint8_t kind = 4;
  static constexpr auto fields(auto& self) { return std::tie(self.problem, self.checksum); }
};

/// An image before release 0.5 sends it without `features`, and is rejected for that.
struct set_up_status {
  // NOLINTNEXTLINE(performance-enum-size): bits of `features`
  enum : std::uint32_t { takes_addresses = 1, takes_broadcasts = 2, has_model = 4, can_keep = 8 };
  agent_status status;
  std::uint32_t features = 0;

  static constexpr std::uint8_t kind = agent_status::kind;
  static constexpr auto fields(auto& self) {
    return std::tuple_cat(agent_status::fields(self.status), std::tie(self.features));
  }
};

struct update_part {
  std::uint32_t round = 0;
  std::uint32_t samples = 0;            ///< That the agent holds.
  std::uint32_t loss = 0;               ///< q20: of the model it was given, on those.
  std::span<const std::byte> change{};  ///< Empty: nothing has changed that is worth telling.

  static constexpr std::uint8_t kind = 5;
  static constexpr auto fields(auto& self) {
    return std::tie(self.round, self.samples, self.loss, self.change);
  }
};

/// Vouches for a broadcast. Answer: `held_chunks` if some are missing; else the answer to `then`,
/// or `agent_status`.
struct use_broadcast {
  std::uint32_t number = 0;
  std::uint32_t chunks = 0;
  std::span<const std::byte> tag{};   ///< See `agent_session::tag_for`.
  std::span<const std::byte> then{};  ///< A further request, or empty.

  static constexpr std::uint8_t kind = 6;
  static constexpr auto fields(auto& self) {
    return std::tie(self.number, self.chunks, self.tag, self.then);
  }
};

struct held_chunks {
  std::span<const std::byte> bits;  ///< One for each chunk, the lowest bit of a byte first.

  static constexpr std::uint8_t kind = 7;
  static constexpr auto fields(auto& self) { return std::tie(self.bits); }
};

/// Only for an agent that `can_keep` its model. Answer: `agent_status`.
struct keep_model {
  /// 1: it goes on predicting with the model that it has. 0: with the latest that has arrived.
  std::uint32_t keeps = 0;

  static constexpr std::uint8_t kind = 8;
  static constexpr auto fields(auto& self) { return std::tie(self.keeps); }
};

namespace agent_field {
inline void write(msgpack_writer& out, std::uint32_t number) {
  out.unsigned32(number);
}
inline void write(msgpack_writer& out, std::span<const std::byte> bytes) {
  out.binary(bytes);
}
inline void read(msgpack_reader& in, std::uint32_t& number) {
  number = in.unsigned32();
}
inline void read(msgpack_reader& in, std::span<const std::byte>& bytes) {
  bytes = in.binary();
}
}  // namespace agent_field

/// Returns how many bytes of `room` it has taken; 0: too few.
template <class Message>
std::size_t encode_for_agent(const Message& what, std::span<std::byte> room) {
  msgpack_writer out(room);
  std::apply(
      [&out](const auto&... field) {
        out.array(1 + sizeof...(field));
        agent_field::write(out, Message::kind);
        (agent_field::write(out, field), ...);
      },
      Message::fields(what));
  return out.size();
}

/// Whether the bytes are such a message. Fields of a later version are skipped.
template <class Message>
bool decode_for_agent(std::span<const std::byte> bytes, Message& into) {
  constexpr std::size_t known = 1 + std::tuple_size_v<decltype(Message::fields(into))>;
  msgpack_reader in(bytes);
  auto count = in.array();
  if (count < known || in.unsigned32() != Message::kind) return false;
  std::apply([&in](auto&... field) { (agent_field::read(in, field), ...); }, Message::fields(into));
  for (; count > known; --count) in.skip();
  return in.ok() && in.remaining() == 0;
}

}  // namespace starling::messages
