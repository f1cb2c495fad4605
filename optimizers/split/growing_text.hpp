#pragma once

#include <algorithm>
#include <span>
#include <string>
#include <vector>

#include "messages/types/random.hpp"
#include "optimizers/datasets/text/byte_pairs.hpp"
#include "optimizers/split/stage_model.hpp"

namespace starling::optimizers {

/// A text that a model of a fixed length continues, one token for each pass through it.
class growing_text {
 public:
  /// Requires a prompt.
  growing_text(text_request request, byte_pairs words, std::size_t length);

  /// Its last tokens, padded on the right.
  [[nodiscard]] std::vector<float> row() const;
  /// That of its last token in `row`.
  [[nodiscard]] std::size_t position() const { return std::min(tokens_.size(), length_) - 1; }
  /// Takes the model's logits at that position.
  void extend(std::span<const float> logits);

  [[nodiscard]] bool is_complete() const { return request_.tokens == 0; }
  [[nodiscard]] const std::string& text() const { return request_.prompt; }

 private:
  text_request request_;  ///< For the rest.
  byte_pairs words_;
  std::size_t length_;
  std::vector<std::uint32_t> tokens_;
  messages::random_source random_;
};

}  // namespace starling::optimizers
