#include "aggregation/secure/masks.hpp"

#include <algorithm>
#include <bit>
#include <cstdint>
#include <cstring>
#include <vector>

#include "messages/instruction_sets.hpp"
#include "messages/security/stream/key_stream.hpp"

namespace starling::aggregation {

namespace {

static_assert(std::endian::native == std::endian::little, "words are read in place");

/// A block of the words and one of a mask fit the first-level cache together.
constexpr std::size_t mask_block_bytes = std::size_t{16} << 10U;

STARLING_EACH_SET
void combine_words(std::span<const std::byte> from, std::span<std::byte> into, bool subtract) {
  constexpr std::size_t width = sizeof(std::uint32_t);
  const std::size_t count = std::min(from.size(), into.size()) / width;
  const std::byte* const source = from.data();
  std::byte* const target = into.data();
  for (std::size_t i = 0; i < count; ++i) {
    std::uint32_t word = 0;
    std::uint32_t operand = 0;
    std::memcpy(&word, target + i * width, width);
    std::memcpy(&operand, source + i * width, width);
    word = subtract ? word - operand : word + operand;
    std::memcpy(target + i * width, &word, width);
  }
}

}  // namespace

void apply_masks(std::span<const word_mask> masks, std::span<std::byte> words) {
  std::vector<messages::key_stream> streams;
  streams.reserve(masks.size());
  for (const auto& mask : masks) streams.emplace_back(messages::stream_key(mask.key.bytes()));
  messages::secret<struct mask_block_tag, mask_block_bytes> buffer;
  while (!words.empty()) {
    const auto block = words.first(std::min(words.size(), mask_block_bytes));
    const auto mask = buffer.mutate().first(block.size());
    for (std::size_t i = 0; i < masks.size(); ++i) {
      streams[i].fill(mask);
      combine_words(mask, block, masks[i].subtract);
    }
    words = words.subspan(block.size());
  }
}

void add_words(std::span<const std::byte> words, std::span<std::byte> sum) {
  combine_words(words, sum, false);
}

}  // namespace starling::aggregation
