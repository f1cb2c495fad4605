#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>

#include "messages/types/device_arithmetic.hpp"
#include "optimizers/backends/devices/rules/device_call.hpp"

namespace starling::optimizers::devices {

/// Whether a thread of that device sorts so many rows in its registers.
[[nodiscard]] bool fits_registers(const device_facts& facts, std::size_t rows);

/// The mean of ranks of rows that fit the registers, in one pass over them.
[[nodiscard]] messages::tensor rank_mean_in_registers(device_call& call,
                                                      std::span<const messages::tensor> rows,
                                                      messages::device_arithmetic::ranks kept,
                                                      float scale);

/// What is made of each sorted column.
struct column_mean {
  enum class kind : std::uint8_t { ranks, nearest, marked };
  kind of = kind::ranks;
  std::array<std::uint64_t, 3> arguments{};  ///< See rule_sorted.cl.
};

/// For any number of rows. Columns that are too long for shared memory are sorted in
/// `scratch_bytes`, or in as much as one of them needs.
[[nodiscard]] messages::tensor mean_of_sorted(device_call& call,
                                              std::span<const messages::tensor> rows,
                                              const column_mean& mean, std::size_t scratch_bytes);

}  // namespace starling::optimizers::devices
