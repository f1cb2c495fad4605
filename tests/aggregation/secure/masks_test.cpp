#include "aggregation/secure/masks.hpp"

#include <cstdint>
#include <cstring>
#include <vector>

#include <doctest/doctest.h>

#include "messages/security/stream/key_stream.hpp"

using namespace starling;
using namespace starling::aggregation;

TEST_CASE("masks are whole key streams, added or subtracted at any alignment") {
  std::vector<word_mask> masks(3);
  masks[1].key.mutate()[0] = std::byte{1};
  masks[1].subtract = true;
  masks[2].key.mutate()[31] = std::byte{2};
  for (const std::size_t count : {1U, 15U, 4096U, 4097U, 10'001U}) {
    std::vector<std::uint32_t> expected(count, 0xfffffff0U);
    std::vector<std::byte> storage(4 * count + 1);
    const auto words = std::span(storage).subspan(1);
    std::memcpy(words.data(), expected.data(), words.size());
    apply_masks(masks, words);
    for (const auto& mask : masks) {
      std::vector<std::uint32_t> stream(count);
      messages::key_stream(messages::stream_key(mask.key.bytes())).fill(stream);
      for (std::size_t i = 0; i < count; ++i) expected[i] += mask.subtract ? -stream[i] : stream[i];
    }
    CHECK(std::memcmp(words.data(), expected.data(), words.size()) == 0);
  }
}

TEST_CASE("words are added modulo 2^32, without a carry into the next") {
  const std::vector<std::uint32_t> words{0xffffffffU, 1};
  std::vector<std::uint32_t> sum{2, 0xffU};
  add_words(std::as_bytes(std::span(words)), std::as_writable_bytes(std::span(sum)));
  CHECK(sum == std::vector<std::uint32_t>{1, 0x100U});
}
