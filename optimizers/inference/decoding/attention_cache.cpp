#include "optimizers/inference/decoding/attention_cache.hpp"

#include <algorithm>
#include <cmath>

#include "optimizers/core/models/loss.hpp"
#include "optimizers/inference/decoding/row_product.hpp"

namespace starling::optimizers {

namespace {

constexpr std::size_t floats_per_cache_line = 16;

}  // namespace

attention_cache::attention_cache(const shape& size)
    : size_(size),
      key_stride_(((size.positions / floats_per_cache_line + 1) | 1U) * floats_per_cache_line),
      keys_(size.channels * key_stride_),
      values_(size.channels * size.positions) {}

void attention_cache::store(std::size_t position, const float* projected) {
  const std::size_t width = size_.channels / size_.heads;
  const float* const key = projected + size_.channels;
  const float* const value = key + size_.channels;
  for (std::size_t c = 0; c < size_.channels; ++c) keys_[c * key_stride_ + position] = key[c];
  for (std::size_t head = 0; head < size_.heads; ++head) {
    std::copy_n(value + head * width, width, &values_[(head * size_.positions + position) * width]);
  }
}

void attention_cache::attend(std::size_t position, const float* query, float* gathered) {
  const std::size_t width = size_.channels / size_.heads;
  const std::size_t seen = position + 1;
  const float scale = 1 / std::sqrt(static_cast<float>(width));
  std::fill_n(gathered, size_.channels, 0.0F);
  for (std::size_t first = 0; first < size_.channels; first += width) {
    scores_.assign(seen, 0.0F);
    add_row_product(query + first, {&keys_[first * key_stride_], width, seen, key_stride_},
                    scores_.data());
    for (float& score : scores_) score *= scale;
    turn_into_probabilities(scores_);
    add_row_product(scores_.data(), {&values_[first * size_.positions], seen, width, width},
                    gathered + first);
  }
}

}  // namespace starling::optimizers
