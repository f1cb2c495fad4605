#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace starling::optimizers {

// Thrift's compact encoding, in which Parquet describes a file and its pages.

/// A number, a truth value or a text, at any depth.
struct thrift_field {
  std::string_view path;  ///< A character with the id of each field that leads to it.
  std::int64_t number = 0;
  std::string_view text{};
  std::size_t offset = 0;  ///< Of its bytes.
  std::size_t size = 0;
};

/// Visits the fields of the structure with which `bytes` begin, and returns its size.
/// Throws: std::runtime_error.
std::size_t walk_thrift(std::string_view bytes,
                        const std::function<void(const thrift_field&)>& visit);

/// The bytes of a number that is not negative.
std::string thrift_number(std::uint64_t number);

}  // namespace starling::optimizers
