#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "optimizers/core/kernels/halves.hpp"
#include "optimizers/core/layers/layer.hpp"

namespace starling::optimizers {

/// Layers one after the other, as one layer.
class chain final : public builtin_layer {
 public:
  /// At least one, each made for the outputs of the one before it.
  explicit chain(std::vector<std::unique_ptr<const layer>> parts, activation_storage storage = {});

  [[nodiscard]] std::string name() const override { return "chain"; }
  [[nodiscard]] layer_description describe() const override;
  [[nodiscard]] layer_shape outputs() const override { return parts_.back().what->outputs(); }
  /// Blocks are named by their layer's place: "2.weight".
  [[nodiscard]] std::vector<parameter_block> layout() const override;
  [[nodiscard]] std::size_t kept() const override { return kept_; }
  [[nodiscard]] bool keeps_numbers() const override;
  [[nodiscard]] double flops() const override;
  void initialise(std::span<float> parameters, messages::random_source& random) const override;
  [[nodiscard]] bool records_examples() const override;
  [[nodiscard]] bool feeds_sink() const override { return !storage_.halves; }
  void forward(const step& s) const override;
  void backward(const step& s, const step_back& d) const override;

  [[nodiscard]] const activation_storage& storage() const { return storage_; }
  [[nodiscard]] std::size_t size() const { return parts_.size(); }
  [[nodiscard]] const layer& at(std::size_t i) const { return *parts_[i].what; }

 private:
  /// Numbers per example: kept until the way back, or passing, until a section is done.
  struct place {
    std::size_t offset = 0;
    bool passes = false;
  };
  struct part {
    std::unique_ptr<const layer> what;
    std::size_t parameters = 0;  ///< Offset of its first.
    std::size_t dimension = 0;
    place outputs{};  ///< Not of the last one: they are outside.
    place kept{};
    bool in_place = false;
  };
  /// Parts from the first up to the last, which is not in it.
  struct section {
    std::size_t first = 0;
    std::size_t last = 0;
  };
  void add(std::unique_ptr<const layer> what, bool passes, bool begins, bool ends);
  /// The i-th part's own view of a step through all; `passing`: where what passes is.
  [[nodiscard]] step step_of(std::size_t i, const step& s, float* passing) const;
  /// Goes through a section; what passes is there until the scope around it ends.
  float* pass(const section& through, const step& s) const;

  // In 16 bits: chain_in_halves.cpp.
  void place_halves();
  /// Whether what the i-th part keeps is in float32 only while it works.
  [[nodiscard]] bool packs(std::size_t i) const;
  void forward_in_halves(const step& s) const;
  /// The i-th part's step as it was, in the scratch.
  [[nodiscard]] step unpacked(std::size_t i, const step& s) const;
  void backward_in_halves(const step& s, const step_back& d) const;

  activation_storage storage_;
  std::vector<part> parts_;
  std::vector<section> sections_;  ///< Of the last one nothing passes.
  std::size_t kept_ = 0;
  std::size_t passing_ = 0;  ///< Of the section that is being made; then of the largest.
  std::size_t widest_ = 0;   ///< Outputs of a part but the last.
};

}  // namespace starling::optimizers
