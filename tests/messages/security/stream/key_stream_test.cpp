#include "messages/security/stream/key_stream.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include <doctest/doctest.h>

using namespace starling::messages;

namespace {

stream_key counting_key() {
  stream_key key;
  for (std::size_t i = 0; i < stream_key::size; ++i) key.mutate()[i] = static_cast<std::byte>(i);
  return key;
}

}  // namespace

TEST_CASE("a key stream has the bytes of openssl enc -aes-256-ctr, and little-endian numbers") {
  key_stream bytes(counting_key(), 0x0102030405060708);
  CHECK(to_hex(bytes.next_key().bytes()) ==
        "65627bd127f455618ff9d0f081df2db4e4a143bc51277a003d85d6825ad10fb2");
  key_stream numbers(counting_key(), 0x0102030405060708);
  CHECK(numbers.next_u64() == 0x6155f427d17b6265);
  std::array<std::uint32_t, 2> words{};
  numbers.fill(words);
  CHECK(words == std::array<std::uint32_t, 2>{0xf0d0f98f, 0xb42ddf81});
  CHECK(numbers.next_unit() == static_cast<double>(0x007a2751bc43a1e4 >> 11) * 0x1p-53);
}

TEST_CASE("a key stream's bytes do not depend on how the reads are divided") {
  std::vector<std::byte> whole(20'000);
  key_stream(counting_key()).fill(whole);
  for (const std::size_t first : {1U, 15U, 16U, 1023U, 1024U, 1025U, 5000U}) {
    key_stream stream(counting_key());
    std::vector<std::byte> pieces(whole.size());
    std::span<std::byte> rest(pieces);
    for (std::size_t size = first; !rest.empty(); size = size * 7 % 3001) {
      const auto piece = rest.first(std::min(size, rest.size()));
      stream.fill(piece);
      rest = rest.subspan(piece.size());
    }
    CHECK(pieces == whole);
  }
}

TEST_CASE("a mask is the stream's words modulo 2^32, and subtracting removes it") {
  std::vector<std::uint32_t> expected(10'001);
  key_stream(counting_key(), 3).fill(expected);
  for (auto& word : expected) word += 0xfffffff0;
  const std::vector<std::uint32_t> plain(expected.size(), 0xfffffff0);
  auto words = plain;
  key_stream(counting_key(), 3).add_to(words);
  CHECK(words == expected);
  key_stream(counting_key(), 3).subtract_from(words);
  CHECK(words == plain);
}

TEST_CASE("another nonce or a derived key gives another key stream") {
  key_stream parent(counting_key());
  const auto first = key_stream(counting_key()).next_u64();
  CHECK(key_stream(counting_key(), 1).next_u64() != first);
  CHECK(key_stream(parent.next_key()).next_u64() != first);
}
