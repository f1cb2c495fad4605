#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "messages/codec/codec_refusal.hpp"
#include "messages/types/result.hpp"

namespace starling {

/// True for the messages of a swarm's actor and of a trainer, but for those that hold a handle.
template <class Message>
inline constexpr bool is_public_message = false;

/// CAF's protocol has no room for more.
inline constexpr std::size_t public_message_bytes_max = (std::size_t{1} << 31U) - 1024;

/// A message as msgpack; see docs/protocols/codec.md.
///
/// Throws: std::length_error beyond `public_message_bytes_max`.
template <class Message>
std::vector<std::byte> encode_message(const Message& message);

/// Reads bytes from anyone. Unknown fields are skipped, and missing ones keep their defaults.
///
/// Cost: memory in proportion to `bytes`.
template <class Message>
messages::result<Message, messages::codec_refusal> decode_message(std::span<const std::byte> bytes);

}  // namespace starling
