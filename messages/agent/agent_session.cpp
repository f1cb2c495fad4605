#include "messages/agent/agent_session.hpp"

#include <cstring>

#include <sodium/crypto_aead_chacha20poly1305.h>
#include <sodium/crypto_core_hchacha20.h>

namespace starling::messages {

namespace {

constexpr std::byte greeting_version{1};
constexpr std::size_t greeting_bytes = 1 + sizeof(agent_nonce);  // shorter than all that is sealed

/// The first byte of a nonce.
enum class nonce_use : unsigned char { from_gateway, from_agent, broadcast };

nonce_use sender(bool is_agent) {
  return is_agent ? nonce_use::from_agent : nonce_use::from_gateway;
}

std::array<unsigned char, 12> block_nonce(nonce_use use, std::uint32_t number) {
  std::array<unsigned char, 12> nonce{static_cast<unsigned char>(use)};
  std::memcpy(&nonce[8], &number, sizeof number);
  return nonce;
}

}  // namespace

std::size_t agent_session::greet(std::span<std::byte> block) {
  next_ = 0;
  for (auto& digit : nonce_) {
    if (++digit != 0) break;
  }
  block[0] = greeting_version;
  std::memcpy(&block[1], nonce_.data(), nonce_.size());
  return greeting_bytes;
}

bool agent_session::is_greeting(std::span<const std::byte> block) {
  return block.size() == greeting_bytes && block[0] == greeting_version;
}

void agent_session::meet(std::span<const std::byte> theirs) {
  const auto* other = reinterpret_cast<const unsigned char*>(&theirs[1]);
  const bool gateway = side_ == side::gateway;
  crypto_core_hchacha20(key_.data(), gateway ? nonce_.data() : other, link_key_.data(), nullptr);
  const agent_key half_way = key_;
  crypto_core_hchacha20(key_.data(), gateway ? other : nonce_.data(), half_way.data(), nullptr);
  seen_ = {};
  next_ = 1;
}

std::size_t agent_session::seal(std::span<std::byte> block, std::size_t size) {
  if (next_ == 0) return 0;
  std::memcpy(block.data(), &next_, head_bytes);
  auto* text = reinterpret_cast<unsigned char*>(&block[head_bytes]);
  crypto_aead_chacha20poly1305_ietf_encrypt_detached(
      text, text + size, nullptr, text, size, nullptr, 0, nullptr,
      block_nonce(sender(side_ == side::agent), next_++).data(), key_.data());
  return head_bytes + size + tag_bytes;
}

std::span<const std::byte> agent_session::open(std::span<std::byte> block) {
  if (next_ == 0 || block.size() <= head_bytes + tag_bytes) return {};
  std::uint32_t number = 0;
  std::memcpy(&number, block.data(), head_bytes);
  const auto message = room_in(block);
  auto* text = reinterpret_cast<unsigned char*>(message.data());
  const bool genuine =
      crypto_aead_chacha20poly1305_ietf_decrypt_detached(
          text, nullptr, text, message.size(), text + message.size(), nullptr, 0,
          block_nonce(sender(side_ != side::agent), number).data(), key_.data()) == 0;
  return genuine && seen_.accept(number) ? message : std::span<std::byte>();
}

auto agent_session::tag_for(std::span<const std::byte> broadcast, std::uint32_t number) const
    -> std::array<std::byte, tag_bytes> {
  std::array<std::byte, tag_bytes> tag{};
  auto* out = reinterpret_cast<unsigned char*>(tag.data());
  crypto_aead_chacha20poly1305_ietf_encrypt_detached(
      out, out, nullptr, out, 0, reinterpret_cast<const unsigned char*>(broadcast.data()),
      broadcast.size(), nullptr, block_nonce(nonce_use::broadcast, number).data(), key_.data());
  return tag;
}

bool agent_session::vouches_for(std::span<const std::byte> broadcast, std::uint32_t number,
                                std::span<const std::byte> tag) const {
  unsigned char no_text = 0;
  return tag.size() == tag_bytes &&
         crypto_aead_chacha20poly1305_ietf_decrypt_detached(
             &no_text, nullptr, &no_text, 0, reinterpret_cast<const unsigned char*>(tag.data()),
             reinterpret_cast<const unsigned char*>(broadcast.data()), broadcast.size(),
             block_nonce(nonce_use::broadcast, number).data(), key_.data()) == 0;
}

/// The sessions' cipher without its tag, so that firmware links nothing more.
void apply_broadcast_cipher(std::span<std::byte> bytes, const agent_key& key,
                            std::uint32_t number) {
  std::array<unsigned char, agent_session::tag_bytes> unused_tag;
  auto* text = reinterpret_cast<unsigned char*>(bytes.data());
  crypto_aead_chacha20poly1305_ietf_encrypt_detached(
      text, unused_tag.data(), nullptr, text, bytes.size(), nullptr, 0, nullptr,
      block_nonce(nonce_use::broadcast, number).data(), key.data());
}

}  // namespace starling::messages
