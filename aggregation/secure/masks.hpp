#pragma once

#include <cstddef>
#include <span>

#include "messages/security/hkdf.hpp"

namespace starling::aggregation {

/// A pseudorandom vector of 32-bit words: the key stream of `key`, read little endian.
struct word_mask {
  messages::key_material key;
  bool subtract = false;
};

/// Adds each mask to `words`, or subtracts it, modulo 2³².
///
/// Shape: `words` holds 4 bytes for each word, little endian, at any alignment.
/// Cost:  one pass over `words`, in blocks that stay in the cache, and one key stream for each
/// mask.
void apply_masks(std::span<const word_mask> masks, std::span<std::byte> words);

/// Adds `words` to `sum` modulo 2³². Both have the same size, and the layout of `apply_masks`.
void add_words(std::span<const std::byte> words, std::span<std::byte> sum);

}  // namespace starling::aggregation
