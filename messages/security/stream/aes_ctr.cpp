#include "messages/security/stream/aes_ctr.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>

#include <sodium/utils.h>

namespace starling::messages {
namespace {

constexpr std::size_t aes_rounds = 14;

/// A column of the state is a word whose lowest byte is row 0.
using aes_state = std::array<std::uint32_t, 4>;
using aes_schedule = std::array<std::uint32_t, 4 * (aes_rounds + 1)>;

/// Multiplies each of four bytes by x in GF(2^8).
constexpr std::uint32_t aes_times_x(std::uint32_t bytes) {
  return (bytes & 0x7f7f7f7fU) << 1U ^ (bytes >> 7U & 0x01010101U) * 0x1bU;
}

/// The S-box: the inverse in GF(2^8), found through powers of the generator 3, then an affine map.
constexpr auto aes_s_box = [] {
  std::array<std::uint8_t, 255> powers{1};
  for (std::size_t i = 1; i < powers.size(); ++i) {
    powers[i] = static_cast<std::uint8_t>(powers[i - 1] ^ aes_times_x(powers[i - 1]));
  }
  std::array<std::uint8_t, 256> box{0x63};
  for (std::size_t i = 0; i < powers.size(); ++i) {
    const std::uint8_t b = powers[(255 - i) % 255];
    box[powers[i]] = static_cast<std::uint8_t>(b ^ std::rotl(b, 1) ^ std::rotl(b, 2) ^
                                               std::rotl(b, 3) ^ std::rotl(b, 4) ^ 0x63);
  }
  return box;
}();

/// Returns the column whose row r is the S-box of row r of the r-th argument.
std::uint32_t aes_substitute(std::uint32_t a, std::uint32_t b, std::uint32_t c, std::uint32_t d) {
  const auto row = [](std::uint32_t column, unsigned shift) {
    return std::uint32_t{aes_s_box[column >> shift & 0xffU]} << shift;
  };
  return row(a, 0) | row(b, 8) | row(c, 16) | row(d, 24);
}

void expand_aes_key(std::span<const std::byte, 32> key, aes_schedule& words) {
  std::memcpy(words.data(), key.data(), key.size());
  for (std::size_t i = 8; i < words.size(); ++i) {
    std::uint32_t last = words[i - 1];
    if (i % 4 == 0) last = aes_substitute(last, last, last, last);
    if (i % 8 == 0) last = std::rotr(last, 8) ^ 1U << (i / 8 - 1);
    words[i] = words[i - 8] ^ last;
  }
}

aes_state encrypt_aes_block(const aes_schedule& words, aes_state state) {
  for (std::size_t c = 0; c < 4; ++c) state[c] ^= words[c];
  for (std::size_t round = 1; round <= aes_rounds; ++round) {
    const aes_state old = state;
    for (std::size_t c = 0; c < 4; ++c) {
      auto column = aes_substitute(old[c], old[(c + 1) % 4], old[(c + 2) % 4], old[(c + 3) % 4]);
      if (round < aes_rounds) {  // MixColumns
        const std::uint32_t next = std::rotr(column, 8);
        column = aes_times_x(column ^ next) ^ next ^ std::rotr(column ^ next, 16);
      }
      state[c] = column ^ words[4 * round + c];
    }
  }
  return state;
}

}  // namespace

std::array<std::byte, aes_block_size> aes_counter_block(std::uint64_t nonce, std::uint64_t block) {
  std::array<std::byte, aes_block_size> bytes{};
  for (std::size_t i = 0; i < 8; ++i) {
    bytes[7 - i] = static_cast<std::byte>(nonce >> (8 * i));
    bytes[15 - i] = static_cast<std::byte>(block >> (8 * i));
  }
  return bytes;
}

void aes_ctr_portable(const aes_ctr_position& from, std::span<std::byte> out) {
  static_assert(std::endian::native == std::endian::little, "columns are read in place");
  aes_schedule words{};
  expand_aes_key(from.key, words);
  for (std::uint64_t block = from.block; !out.empty(); ++block) {
    const aes_state encrypted =
        encrypt_aes_block(words, std::bit_cast<aes_state>(aes_counter_block(from.nonce, block)));
    const std::size_t size = std::min(out.size(), aes_block_size);
    std::memcpy(out.data(), encrypted.data(), size);
    out = out.subspan(size);
  }
  sodium_memzero(words.data(), sizeof words);
}

#ifdef STARLING_WITHOUT_OPENSSL
bool aes_ctr_accelerated(const aes_ctr_position& /*from*/, std::span<std::byte> /*out*/) {
  return false;
}
#endif

}  // namespace starling::messages
