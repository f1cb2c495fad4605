#include "optimizers/networks/layers/dropout.hpp"

#include <algorithm>
#include <cstdint>
#include <sstream>

namespace starling::optimizers {

std::string dropout::name() const {
  std::ostringstream text;
  text << "dropout " << share_;
  return text.str();
}

/// Four numbers share 64 random bits, which follow from the seed and their place alone.
void dropout::keep(const float* from, const step& s, float* to) const {
  const std::size_t size = s.examples * shape_.size();
  if (s.seed == 0) {
    if (from != to) std::copy_n(from, size, to);
    return;
  }
  if (s.example_seeds == nullptr) return apply_mask({from, size}, s.seed, to);
  const std::size_t each = shape_.size();
  for (std::size_t i = 0; i < s.examples; ++i) {
    apply_mask({from + i * each, each}, messages::mix(s.seed ^ s.example_seeds[i]), to + i * each);
  }
}

void dropout::apply_mask(std::span<const float> from, std::uint64_t seed, float* to) const {
  const std::size_t size = from.size();
  constexpr double values = 65'536;
  const auto least = static_cast<std::uint64_t>(share_ * values);
  const auto growth = static_cast<float>(values / (values - static_cast<double>(least)));
  for (std::size_t i = 0; i < size; i += 4) {
    std::uint64_t drawn = messages::mix(seed + i);
    for (std::size_t k = i; k < std::min(size, i + 4); ++k, drawn >>= 16U) {
      to[k] = (drawn & 0xffffU) < least ? 0 : from[k] * growth;
    }
  }
}

void dropout::forward(const step& s) const {
  keep(s.inputs, s, s.outputs);
}

void dropout::backward(const step& s, const step_back& d) const {
  if (d.input_deltas != nullptr) keep(d.output_deltas, s, d.input_deltas);
}

}  // namespace starling::optimizers
