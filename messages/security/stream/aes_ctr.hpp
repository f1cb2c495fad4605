#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>

// Two implementations of the same AES-256-CTR key stream. Use them through `key_stream`.

namespace starling::messages {

inline constexpr std::size_t aes_block_size = 16;

/// Returns the nonce followed by the block number, both big-endian.
std::array<std::byte, aes_block_size> aes_counter_block(std::uint64_t nonce, std::uint64_t block);

struct aes_ctr_position {
  std::span<const std::byte, 32> key;
  std::uint64_t nonce = 0;
  std::uint64_t block = 0;
};

/// Fills `out` with the key stream from this position, with OpenSSL.
///
/// Errors: false, and `out` unspecified, in a build without shells or if OpenSSL fails.
[[nodiscard]] bool aes_ctr_accelerated(const aes_ctr_position& from, std::span<std::byte> out);

/// Does the same without a library, because libsodium has AES only on some processors. It is slow,
/// and its table look-ups do not take constant time.
///
/// Standard: FIPS 197 and NIST SP 800-38A.
void aes_ctr_portable(const aes_ctr_position& from, std::span<std::byte> out);

}  // namespace starling::messages
