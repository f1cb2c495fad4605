#pragma once

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <numeric>
#include <span>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/core/data/input_file.hpp"
#include "optimizers/datasets/array/stored_array.hpp"

namespace starling::optimizers {

/// Reads the numbers that `out`'s shape and type promise, from where `file` is to its end.
///
/// `file` is an `input_file` or a `zip_member`. Refuses what it cannot hold before taking memory.
template <class File>
messages::result<std::monostate, data_error> read_numbers(File& file, array_values accepted,
                                                          stored_array& out) {
  constexpr std::size_t chunk_bytes = 1U << 18U;
  const std::size_t size = out.type.bytes;
  const auto count =
      std::accumulate(out.shape.begin(), out.shape.end(), std::size_t{1}, std::multiplies<>());
  out.data_offset = file.offset();
  if (out.data_offset + count * size > file.size_max()) {
    return messages::failure{
        file.error(out.data_offset, std::to_string(count * size) + " bytes of data",
                   "a file of at most " + std::to_string(file.size_max()) + " bytes")};
  }
  if (auto wrong = memory_error(out.file, count * sizeof(float))) {
    return messages::failure{*std::move(wrong)};
  }
  std::vector<unsigned char> chunk;
  out.values.reserve(count);
  while (out.values.size() < count) {
    const std::size_t before = out.values.size();
    chunk.resize(std::min((count - before) * size, chunk_bytes));
    if (auto done = file.read(chunk, "numbers"); !done) return done;
    append_numbers(chunk, out.type, out.values);
    if (accepted == array_values::any) continue;
    const auto fresh = std::span(out.values).subspan(before);
    const auto wrong = std::ranges::find_if(fresh, [](float x) { return !std::isfinite(x); });
    if (wrong == fresh.end()) continue;
    const auto at = before + static_cast<std::size_t>(wrong - fresh.begin());
    return messages::failure{file.error(out.data_offset + at * size,
                                        "a finite number (as a 32-bit float)",
                                        std::to_string(*wrong))};
  }
  return file.expect_end();
}

}  // namespace starling::optimizers
