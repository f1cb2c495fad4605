#include "actors/audit/cosigning/cosign_message.hpp"

#include "messages/codec/decode.hpp"
#include "messages/codec/encode.hpp"

namespace starling::actors {

std::vector<std::uint8_t> encode_cosign(const cosign_message& message) {
  std::vector<std::uint8_t> bytes(messages::encoded_size(message));
  static_cast<void>(messages::encode(message, std::as_writable_bytes(std::span(bytes))));
  return bytes;
}

std::optional<cosign_message> decode_cosign(std::span<const std::uint8_t> bytes) {
  if (bytes.size() > cosign_message_bytes_max) return std::nullopt;
  auto message = messages::decode<cosign_message>(std::as_bytes(bytes));
  if (!message || message->what > cosign_message::done ||
      message->proof.size() > messages::merkle_proof_max) {
    return std::nullopt;
  }
  return *std::move(message);
}

}  // namespace starling::actors
