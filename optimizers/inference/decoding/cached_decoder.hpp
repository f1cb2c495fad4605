#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "optimizers/inference/decoding/attention_cache.hpp"
#include "optimizers/inference/decoding/decoder_steps.hpp"

namespace starling::optimizers {

/// Computes what `network::next` does, up to rounding, and reuses the keys and values of the tokens
/// that the previous call began with.
///
/// A text that is longer than the context is cut to its end. That moves every token to another
/// position, whose embedding differs, so from there on each call computes the whole context.
///
/// Thread safety: none; the network and its parameters may be shared, and must outlive it.
class cached_decoder {
 public:
  /// `decoder` reads text.
  cached_decoder(const network& decoder, std::span<const float> parameters);

  /// The probability of each token to follow `text`, which is not empty.
  [[nodiscard]] std::vector<float> next(std::span<const float> text);

  /// How many positions have passed the layers in all calls.
  [[nodiscard]] std::uint64_t positions_computed() const { return positions_computed_; }

 private:
  /// The rows of consecutive positions between two steps.
  struct activations {
    std::size_t first = 0;  ///< The position of the first row.
    std::size_t rows = 0;
    std::vector<float> values;
    std::vector<std::vector<float>> skipped{};  ///< The inputs of the open residual blocks.
    std::size_t attention_layers = 0;           ///< Those that it has passed.

    void keep_last_row();
  };

  void apply(const decoder_step::embed& step, activations& x) const;
  void apply(const decoder_step::affine& step, activations& x) const;
  void apply(const decoder_step::attend& step, activations& x);
  void apply(const decoder_step::pointwise& step, activations& x);
  static void apply(const decoder_step::begin_residual& step, activations& x);
  void apply(const decoder_step::end_residual& step, activations& x) const;
  void apply(const decoder_step::unembed& step, activations& x) const;

  const network* decoder_;
  std::span<const float> parameters_;
  std::optional<std::vector<decoder_step::any>> steps_;  ///< None: nothing can be cached.
  std::vector<attention_cache> caches_;
  std::vector<float> cached_;  ///< The tokens whose keys and values are in `caches_`.
  arena scratch_;
  std::uint64_t positions_computed_ = 0;
};

}  // namespace starling::optimizers
