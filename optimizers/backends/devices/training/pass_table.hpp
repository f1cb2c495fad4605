#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "optimizers/backends/devices/runtime/device.hpp"

namespace starling::optimizers::devices {

/// What update_rule.cl needs. An address of 0 reads as zeros, and is not written.
struct update_entry {
  address start = 0;
  address correction = 0;
  address first = 0;
  address second = 0;
  address new_parameters = 0;
  address new_first = 0;
  address new_second = 0;
  address flag = 0;  ///< Becomes 1 if a new parameter is not finite.
  float rate = 0;
  float keep_first = 0;  ///< The momentum, or Adam's beta1.
  float keep_second = 0;
  float epsilon = 0;
  float decay = 0;
  float proximal = 0;
  float shrunk = 1;        ///< By decoupled weight decay.
  float second_scale = 1;  ///< Adam's correction of the second moment.
  float pull = 0;
  float clip = 0;
};

/// One pass of one node over some examples, as pass.cl declares it.
struct pass_entry {
  // In the order of `space`.
  address workspace = 0;
  address parameters = 0;
  address fixed = 0;
  address constants = 0;
  address results = 0;

  address next = 0;
  address inputs = 0;   ///< Of the data set.
  address targets = 0;  ///< The same; 0: there are none.
  address rows = 0;     ///< 0: those from `first_row` on.
  std::uint64_t seed = 0;
  update_entry update{};
  std::uint32_t examples = 0;  ///< 0 masks the pass.
  std::uint32_t first_row = 0;
  std::uint32_t begins_step = 0;
  float share = 1;  ///< Of the step's examples.
  float target_offset = 0;
  float target_sign = 1;
};
static_assert(sizeof(pass_entry) == 208);

/// All that changes from one replay of a plan to the next, as the bytes of one upload: each node's
/// present entry, the entries that follow, the results, and the rows.
class pass_table {
 public:
  struct sizes {
    std::size_t nodes = 0;  ///< Of the grid.
    std::size_t passes = 0;
    std::size_t rows = 0;
    std::size_t results = 0;  ///< Floats.

    [[nodiscard]] std::size_t bytes() const;
  };
  /// It will be uploaded to `first`. All nodes are masked, and all results are 0.
  pass_table(address first, const sizes& counts);

  /// After its last pass a node is masked.
  void append(std::size_t node, pass_entry entry);
  [[nodiscard]] address add_rows(std::span<const std::uint32_t> rows);
  [[nodiscard]] address result(std::size_t index) const;

  [[nodiscard]] std::span<const std::byte> bytes() const { return bytes_; }

 private:
  void write(address to, std::span<const std::byte> from);

  address first_;
  address masked_;  ///< An entry that follows itself.
  address next_entry_;
  address results_;
  address next_row_;
  std::vector<address> last_entries_;  ///< By node.
  std::vector<std::byte> bytes_;
};

}  // namespace starling::optimizers::devices
