#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <cstring>
#include <span>

/// ChaCha20-Poly1305 (RFC 8439) without associated data, and HChaCha20, for a build that cannot
/// have libsodium's sources. Small, not fast; no branch or address depends on a secret. Little
/// endian.
namespace starling::spare_cipher {

using words = std::array<std::uint32_t, 16>;

/// `key`: 32 bytes; `input`: 16.
inline words state_of(const unsigned char* key, const void* input) {
  words x;
  std::memcpy(&x[0], "expand 32-byte k", 16);
  std::memcpy(&x[4], key, 32);
  std::memcpy(&x[12], input, 16);
  return x;
}

inline words permuted(words x) {
  for (unsigned quarter = 0; quarter < 80; ++quarter) {
    const unsigned slant = quarter / 4 % 2;  // columns and diagonals in turn
    const auto in_row = [&](unsigned row) -> auto& {
      return x[4 * row + (quarter + row * slant) % 4];
    };
    auto &a = in_row(0), &b = in_row(1), &c = in_row(2), &d = in_row(3);
    d = std::rotl(d ^ (a += b), 16);
    b = std::rotl(b ^ (c += d), 12);
    d = std::rotl(d ^ (a += b), 8);
    b = std::rotl(b ^ (c += d), 7);
  }
  return x;
}

inline void hchacha20(unsigned char* out, const unsigned char* input, const unsigned char* key) {
  const words x = permuted(state_of(key, input));
  std::memcpy(out, &x[0], 16);
  std::memcpy(out + 16, &x[12], 16);
}

/// XORs the stream into `text`, from `block` on. `nonce`: 12 bytes.
inline void chacha20(std::span<unsigned char> text, std::uint32_t block, const unsigned char* nonce,
                     const unsigned char* key) {
  std::array<std::uint32_t, 4> input{block};
  std::memcpy(&input[1], nonce, 12);
  for (std::size_t at = 0; at < text.size(); ++input[0]) {
    const words start = state_of(key, input.data());
    const words x = permuted(start);
    for (unsigned i = 0; i < 64 && at < text.size(); ++i) {
      text[at++] ^= static_cast<unsigned char>((x[i / 4] + start[i / 4]) >> (8 * (i % 4)));
    }
  }
}

/// A number in base 256, whose digits may be too large until they are carried.
struct poly_number : std::array<std::uint32_t, 17> {
  void carry() {
    for (std::size_t i = 0; i < 16; ++i) {
      (*this)[i + 1] += (*this)[i] >> 8U;
      (*this)[i] &= 255U;
    }
  }
  /// (this + block + 2^128) · r modulo 2^130 - 5, where 2^136 is 320.
  void absorb(std::span<const unsigned char> block, const unsigned char* r) {
    for (std::size_t i = 0; i < block.size(); ++i) (*this)[i] += block[i];
    ++back();
    poly_number product{};
    for (std::size_t i = 0; i < 17; ++i) {
      for (std::size_t j = 0; j < 16; ++j)
        product[(i + j) % 17] += (*this)[i] * r[j] * (i + j < 17 ? 1 : 320);
    }
    *this = product;
    carry();
    front() += 5 * (back() >> 2U);
    back() &= 3U;
    carry();
  }
};

inline std::array<unsigned char, 16> tag_of(std::span<const unsigned char> cipher,
                                            const unsigned char* nonce, const unsigned char* key,
                                            std::span<const unsigned char> associated = {}) {
  std::array<unsigned char, 32> once{};
  chacha20(once, 0, nonce, key);
  for (const int i : {3, 7, 11, 15}) once[i] &= 15U;
  for (const int i : {4, 8, 12}) once[i] &= 252U;
  poly_number sum{};
  for (const auto bytes : {associated, cipher}) {
    for (std::size_t at = 0; at < bytes.size(); at += 16)
      sum.absorb(bytes.subspan(at, std::min<std::size_t>(16, bytes.size() - at)), once.data());
  }
  using sixteen = std::array<unsigned char, 16>;
  sum.absorb(std::bit_cast<sixteen>(std::array<std::uint64_t, 2>{associated.size(), cipher.size()}),
             once.data());
  auto beyond = sum;  // reaches 2^130 where the sum has reached the modulus
  beyond.front() += 5;
  beyond.carry();
  sum.front() += 5 * (beyond.back() >> 2U);
  for (std::size_t i = 0; i < 16; ++i) sum[i] += once[16 + i];
  sum.carry();
  sixteen tag;
  for (std::size_t i = 0; i < 16; ++i) tag[i] = static_cast<unsigned char>(sum[i]);
  return tag;
}

}  // namespace starling::spare_cipher
