#include "optimizers/core/data/dataset.hpp"

#include <algorithm>
#include <cmath>
#include <cstring>

namespace starling::optimizers {
namespace {

/// Rows are read in random order, which no processor foresees: asking for the next one while this
/// one is copied saves a fifth of the time.
void prefetch(const float* row, std::size_t length) {
  constexpr std::size_t floats_per_cache_line = 16;
  for (std::size_t i = 0; i < length; i += floats_per_cache_line) __builtin_prefetch(row + i);
}

}  // namespace

void stamp(const trigger& what, std::span<float> image) {
  const auto width =
      static_cast<std::size_t>(std::lround(std::sqrt(static_cast<double>(image.size()))));
  for (std::size_t row = width - what.side; row < width; ++row) {
    const auto last = image.subspan(row * width, width).last(what.side);
    std::fill(last.begin(), last.end(), what.ink);
  }
}

void gather(const shard& s, std::span<const std::uint32_t> positions, std::vector<float>& inputs,
            std::vector<float>& targets) {
  const std::size_t features = s.data->features;
  inputs.resize(positions.size() * features);
  targets.resize(positions.size());
  const float* from = s.data->inputs.data();
  float* to = inputs.data();
  // First what misses the cache once for each example, so that those misses overlap.
  for (std::size_t i = 0; i < positions.size(); ++i) {
    __builtin_prefetch(from + s.indices[positions[i]] * features);
    targets[i] = target(s, positions[i]);
  }
  for (std::size_t i = 0; i < positions.size(); ++i) {
    const std::uint32_t k = positions[i];
    if (i + 1 < positions.size()) prefetch(from + s.indices[positions[i + 1]] * features, features);
    if (features > 0) {
      std::memcpy(to + i * features, from + s.indices[k] * features, features * sizeof(float));
    }
    if (s.bears_mark(k)) stamp(s.mark, std::span(inputs).subspan(i * features, features));
  }
}

std::string to_string(const data_error& e) {
  std::string line;
  if (!e.file.empty()) {
    const bool lines = e.unit == data_error::place::line;
    const bool somewhere = !lines || e.offset > 0;
    line = e.file;
    if (somewhere) line += (lines ? ", line " : ", byte ") + std::to_string(e.offset);
    line += ": ";
  }
  return line + "expected " + e.expected + ", found " + e.found;
}

}  // namespace starling::optimizers
