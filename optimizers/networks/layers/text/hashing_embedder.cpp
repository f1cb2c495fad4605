#include "optimizers/networks/layers/text/hashing_embedder.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

namespace starling::optimizers {

namespace {

/// 0 for what parts words.
std::uint64_t letter_of(float number) {
  if (!(number >= '0' && number < 256)) return 0;
  const auto c = static_cast<std::uint64_t>(number);
  if (c >= 'A' && c <= 'Z') return c + ('a' - 'A');
  return c <= '9' || (c >= 'a' && c <= 'z') || c >= 128 ? c : 0;
}

/// Saved models count on these hashes.
void count_features(std::span<const float> text, std::span<float> counts) {
  const auto count = [&](std::uint64_t feature) {
    const std::uint64_t hash = messages::mix(feature);
    counts[(hash >> 1U) % counts.size()] += (hash & 1U) == 0 ? 1.0F : -1.0F;
  };
  std::uint64_t word = 0;
  std::uint64_t word_before = 0;
  std::uint64_t last_three = 0;
  for (std::size_t i = 0; i <= text.size(); ++i) {
    const std::uint64_t letter = i < text.size() ? letter_of(text[i]) : 0;
    last_three = ((last_three << 8U) | letter) & 0xffffffU;
    if (word != 0) count(last_three);
    if (letter != 0) {
      word = messages::mix(word + letter);
    } else if (word != 0) {
      count(word);
      if (word_before != 0) count(messages::mix(word_before) + word);
      word_before = word;
      word = 0;
    }
  }
}

}  // namespace

void hashing_embedder::forward(const step& s) const {
  std::fill_n(s.outputs, s.examples * width_, 0.0F);
  for (std::size_t i = 0; i < s.examples; ++i) {
    const std::span counts(s.outputs + i * width_, width_);
    count_features({s.inputs + i * length_, length_}, counts);
    const float squares = std::inner_product(counts.begin(), counts.end(), counts.begin(), 0.0F);
    const float factor = 1 / std::sqrt(std::max(1.0F, squares));
    for (float& one : counts) one *= factor;
  }
}

}  // namespace starling::optimizers
