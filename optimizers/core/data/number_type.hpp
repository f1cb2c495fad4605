#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <vector>

namespace starling::optimizers {

/// How a number stands in a binary file.
struct number_type {
  char kind = 'f';  ///< As NumPy has it: f, i, u, and b for true and false.
  std::size_t bytes = 4;
  bool big_endian = false;

  bool operator==(const number_type&) const = default;
};

/// Whether `append_numbers` can read it: b1, i1 … i8, u1 … u8, f2, f4 and f8.
bool is_known(const number_type& type);

/// "float16", "int64", "bool".
std::string to_string(const number_type& type);

/// Appends each number of `bytes` to `out` as the nearest 32-bit float. `type`: one that is known.
void append_numbers(std::span<const unsigned char> bytes, const number_type& type,
                    std::vector<float>& out);

}  // namespace starling::optimizers
