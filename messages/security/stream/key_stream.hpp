#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

#include "messages/security/octets.hpp"

namespace starling::messages {

using stream_key = secret<struct stream_key_tag, 32>;

/// Pseudorandom bytes that cannot be predicted without the key: AES-256 in counter mode, with a
/// 64-bit nonce and a 64-bit block number that starts at zero.
///
/// A key and nonce give the same bytes in every build and on every machine, however the reads are
/// divided. Every call consumes the next bytes; numbers are little-endian. Not thread-safe.
///
/// Cost: lowest when read in pieces of 16 KiB or more.
class key_stream {
 public:
  /// Streams of one key with different nonces are independent.
  explicit key_stream(const stream_key& key, std::uint64_t nonce = 0);

  void fill(std::span<std::byte> out);
  void fill(std::span<std::uint32_t> out);
  /// Adds the next words to `words`, modulo 2^32.
  void add_to(std::span<std::uint32_t> words);
  /// Subtracts the next words from `words`, modulo 2^32.
  void subtract_from(std::span<std::uint32_t> words);

  [[nodiscard]] std::uint64_t next_u64();
  /// Returns a uniform multiple of 2^-53 in [0, 1).
  [[nodiscard]] double next_unit();
  /// Returns the next 32 bytes as the key of an independent stream.
  [[nodiscard]] stream_key next_key();

 private:
  static constexpr std::size_t buffer_size = 1024;

  void generate(std::span<std::byte> whole_blocks);

  stream_key key_;
  std::uint64_t nonce_;
  std::uint64_t next_block_ = 0;
  secret<struct stream_buffer_tag, buffer_size> buffer_;
  std::size_t buffer_used_ = buffer_size;
};

}  // namespace starling::messages
