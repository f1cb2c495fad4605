#pragma once

#include <vector>

#include "optimizers/split/native_stage.hpp"

namespace starling::optimizers {

/// How a stage lays out its parameters: its blocks, and at stage 0 then the output layers and the
/// embedding.
class part_parameters {
 public:
  part_parameters(const decoder_blocks& model, const model_part& part);

  [[nodiscard]] std::size_t size() const { return size_; }
  /// Where in the part a parameter of the whole model is; none if another stage has it.
  [[nodiscard]] std::optional<std::size_t> find(std::size_t in_whole) const;
  /// Under the names that they have in the whole model.
  [[nodiscard]] const std::vector<parameter_block>& tensors() const { return tensors_; }
  /// See `stage_model::units`.
  [[nodiscard]] std::size_t unit_of(std::size_t tensor) const { return units_[tensor]; }

  /// Throws: std::runtime_error.
  [[nodiscard]] messages::tensor load(const native_stage_options& from) const;

 private:
  void draw(const decoder_blocks& model, std::uint64_t seed, std::span<float> into) const;

  std::vector<const layer_run*> runs_;
  std::vector<parameter_block> tensors_;
  std::vector<std::size_t> units_;
  std::size_t size_ = 0;
};

}  // namespace starling::optimizers
