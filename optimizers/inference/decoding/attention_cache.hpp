#pragma once

#include <cstddef>
#include <vector>

namespace starling::optimizers {

/// The keys and values that one causal attention layer has computed for a text so far.
///
/// Memory: 2 × positions × channels numbers.
class attention_cache {
 public:
  struct shape {
    std::size_t heads = 1;  ///< Divides `channels`.
    std::size_t channels = 1;
    std::size_t positions = 1;
  };
  explicit attention_cache(const shape& size);

  /// Stores the key and value of `position`, which is below `shape::positions`.
  ///
  /// Shape: `projected` is the query, the key and the value, 3 × channels numbers.
  void store(std::size_t position, const float* projected);

  /// Writes what `query` gathers from the stored positions 0 to `position`.
  ///
  /// Shape: channels numbers in, and as many out.
  void attend(std::size_t position, const float* query, float* gathered);

 private:
  shape size_;
  /// Between two rows of `keys_`. An odd number of cache lines keeps the rows in different sets.
  std::size_t key_stride_;
  std::vector<float> keys_;    ///< Shape: channels × key_stride_.
  std::vector<float> values_;  ///< Shape: heads × positions × channels of a head.
  std::vector<float> scores_;
};

}  // namespace starling::optimizers
