#include "messages/security/stream/key_stream.hpp"

#include <algorithm>
#include <array>
#include <bit>

#include "messages/security/stream/aes_ctr.hpp"

namespace starling::messages {
namespace {

static_assert(std::endian::native == std::endian::little, "words are read in place");

/// Calls `combine(word, mask)` for each word, in pieces that stay in the first-level cache.
template <class Combine>
void combine_with_stream(key_stream& stream, std::span<std::uint32_t> words, Combine combine) {
  std::array<std::uint32_t, 4096> masks{};
  const std::size_t used = std::min(words.size(), masks.size());
  while (!words.empty()) {
    const std::size_t count = std::min(words.size(), masks.size());
    stream.fill(std::span(masks).first(count));
    std::uint32_t* const piece = words.data();
    for (std::size_t i = 0; i < count; ++i) piece[i] = combine(piece[i], masks[i]);
    words = words.subspan(count);
  }
  sodium_memzero(masks.data(), used * sizeof(std::uint32_t));
}

}  // namespace

key_stream::key_stream(const stream_key& key, std::uint64_t nonce)
    : key_(key.copy()), nonce_(nonce) {}

void key_stream::fill(std::span<std::byte> out) {
  while (!out.empty()) {
    if (buffer_used_ == buffer_size && out.size() >= buffer_size) {
      const std::size_t whole = out.size() - out.size() % aes_block_size;
      generate(out.first(whole));
      out = out.subspan(whole);
      continue;
    }
    if (buffer_used_ == buffer_size) {
      generate(buffer_.mutate());
      buffer_used_ = 0;
    }
    const std::size_t count = std::min(out.size(), buffer_size - buffer_used_);
    std::copy_n(buffer_.bytes().data() + buffer_used_, count, out.data());
    buffer_used_ += count;
    out = out.subspan(count);
  }
}

void key_stream::fill(std::span<std::uint32_t> out) {
  fill(std::as_writable_bytes(out));
}

void key_stream::add_to(std::span<std::uint32_t> words) {
  combine_with_stream(*this, words, [](std::uint32_t a, std::uint32_t b) { return a + b; });
}

void key_stream::subtract_from(std::span<std::uint32_t> words) {
  combine_with_stream(*this, words, [](std::uint32_t a, std::uint32_t b) { return a - b; });
}

std::uint64_t key_stream::next_u64() {
  std::array<std::byte, 8> bytes{};
  fill(bytes);
  return std::bit_cast<std::uint64_t>(bytes);
}

double key_stream::next_unit() {
  return static_cast<double>(next_u64() >> 11U) * 0x1p-53;
}

stream_key key_stream::next_key() {
  stream_key key;
  fill(key.mutate());
  return key;
}

void key_stream::generate(std::span<std::byte> whole_blocks) {
  const aes_ctr_position from{.key = key_.bytes(), .nonce = nonce_, .block = next_block_};
  if (!aes_ctr_accelerated(from, whole_blocks)) aes_ctr_portable(from, whole_blocks);
  next_block_ += whole_blocks.size() / aes_block_size;
}

}  // namespace starling::messages
