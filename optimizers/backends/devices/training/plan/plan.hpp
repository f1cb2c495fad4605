#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "optimizers/backends/devices/runtime/device.hpp"

namespace starling::optimizers::devices {

/// The ranges of memory that a node's `pass_entry` points to.
enum class space : std::uint8_t { workspace, parameters, fixed, constants, results };

/// Where a kernel finds an operand, the same for every node. `PLACE` turns it into a pointer.
struct place {
  space in = space::constants;
  std::size_t array = 0;   ///< Which of the workspace.
  std::size_t offset = 0;  ///< In elements of four bytes.

  [[nodiscard]] place operator+(std::size_t elements) const {
    return {.in = in, .array = array, .offset = offset + elements};
  }
};

/// The launches of one step of one node. It holds no address, so it serves all nodes.
struct plan {
  /// Without their first argument, the table, and with one block in the third dimension. A
  /// library's product has no addresses yet: its arguments are the offsets of a, b and c in the
  /// workspace, in elements.
  std::vector<launch> launches;
  std::vector<std::uint32_t> constants;
  std::uint64_t workspace_bytes = 0;
  std::size_t largest_array = 0;  ///< Elements.
};

[[nodiscard]] constexpr std::size_t parts_of(std::size_t all, std::size_t each) {
  return (all + each - 1) / each;
}

}  // namespace starling::optimizers::devices
