#pragma once

#include <bit>
#include <cstdint>

namespace starling::messages {

/// In a run that averages each parameter over the nodes that changed it, a parameter's lowest bit
/// says whether its sender did. Comparing with the last model would fail where models differ.
inline bool has_change_mark(float value) {
  return (std::bit_cast<std::uint32_t>(value) & 1U) != 0;
}

inline float with_change_mark(float value, bool changed) {
  return std::bit_cast<float>((std::bit_cast<std::uint32_t>(value) & ~1U) | (changed ? 1U : 0U));
}

}  // namespace starling::messages
