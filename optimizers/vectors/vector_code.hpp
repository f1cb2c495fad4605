#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory_resource>
#include <span>
#include <vector>

namespace starling::optimizers {

/// A random orthogonal map. It spreads a vector's length evenly over its numbers, so that one grid
/// quantises all vectors well.
///
/// Cost:  O(d log d): rounds of a signed permutation and Walsh-Hadamard transforms.
/// Paper: Ailon and Chazelle, "The fast Johnson-Lindenstrauss transform", SIAM J. Comput. 2009.
class random_rotation {
 public:
  random_rotation(std::size_t dimension, std::uint64_t seed);

  [[nodiscard]] std::vector<float> operator()(std::span<const float> vector) const;

 private:
  std::vector<std::uint16_t> sources_;  ///< Shape: rounds × dimension.
  std::vector<float> signs_;            ///< Shape: rounds × dimension.
};

/// The first numbers of a long vector, from which `vector_code::may_exceed` judges it.
inline constexpr std::size_t code_head = 256;

/// A rotated vector of length 1 in fixed point, to be compared with many codes.
struct code_query {
  explicit code_query(std::span<const float> rotated);

  std::vector<std::int16_t> numbers;  ///< Padded with zeros to the size of any code.
  std::int32_t sum = 0;
  /// The next three are 0 unless the vector has at least twice `code_head` numbers.
  std::int32_t head_sum = 0;
  float head_squares = 0;
  float head_fraction = 0;  ///< Of the dimension.
};

/// A rotated vector of length 1 in 16, 8, 4 or 1 bits per number.
///
/// A product with the code is divided by the code's product with its own original. That makes the
/// estimates of all precisions unbiased, so that they can be ranked together.
///
/// Paper: Gao and Long, "RaBitQ", SIGMOD 2024.
class vector_code {
 public:
  vector_code(std::span<const float> rotated, unsigned bits,
              std::pmr::memory_resource* memory = std::pmr::new_delete_resource());

  /// Estimates the cosine between the query and the original.
  [[nodiscard]] float cosine(const code_query& query) const;
  /// Estimates the rotated vector.
  [[nodiscard]] std::vector<float> decode(std::size_t dimension) const;
  /// Returns false if the head alone shows that the cosine is very probably below `bound`.
  ///
  /// Paper: Gao and Long, "High-dimensional approximate nearest neighbor search: with reliable and
  ///        efficient distance comparison operations", SIGMOD 2023.
  [[nodiscard]] bool may_exceed(const code_query& query, float bound) const;
  /// Starts to load at most `count` of the code's first bytes into the processor's cache.
  void prefetch(std::size_t count = SIZE_MAX) const {
    constexpr std::size_t cache_line = 64;
    count = std::min(count, bytes());
    for (std::size_t at = 0; at < count; at += cache_line) __builtin_prefetch(packed() + at);
    __builtin_prefetch(packed() + count - 1);
  }

  [[nodiscard]] unsigned bits() const { return bits_; }
  [[nodiscard]] std::size_t bytes() const { return words_.size() * sizeof(std::int16_t); }
  bool operator==(const vector_code&) const = default;

 private:
  [[nodiscard]] const std::uint8_t* packed() const {
    return reinterpret_cast<const std::uint8_t*>(words_.data());
  }
  /// The grid points: for n of fewer than 16 bits, 2 n - (2^bits - 1).
  [[nodiscard]] std::vector<float> grid_points(std::size_t dimension) const;

  /// Below 16 bits, bytes as `packed_product` reads them.
  std::pmr::vector<std::int16_t> words_;
  float factor_ = 0;        ///< 1 / (grid points · original).
  float head_squares_ = 0;  ///< Of the original.
  unsigned bits_ = 0;
};

}  // namespace starling::optimizers
