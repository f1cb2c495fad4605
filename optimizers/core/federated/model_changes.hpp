#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <tuple>
#include <vector>

#include "messages/types/result.hpp"
#include "messages/types/tensor.hpp"
#include "messages/vocabulary/fields.hpp"

// A model as compressed changes of an earlier one: docs/protocols/compression.md.

namespace starling::optimizers {

/// `tensor::digest` of a model; all zeros: no model.
using model_digest = messages::octets<struct model_digest_tag, 32>;

/// The most changes in one message. Each costs its receiver one pass over the model.
inline constexpr std::size_t model_changes_max = 64;

/// One step from a model to the next.
struct model_change {
  std::uint64_t first = 0;          ///< The first parameter that it changes.
  std::vector<std::uint8_t> bytes;  ///< What is added from there on, as `compress` wrote it.
  model_digest result;              ///< Of the whole model afterwards.

  static constexpr auto name = "model_change";
  static constexpr auto fields(auto& self) { return std::tie(self.first, self.bytes, self.result); }
};

/// The steps from the model `base` to the sender's model; none if that is `base`.
struct model_changes {
  model_digest base;
  std::vector<model_change> steps;

  static constexpr auto name = "model_changes";
  static constexpr auto fields(auto& self) { return std::tie(self.base, self.steps); }
};

/// The float64 tensor that travels in place of the model.
[[nodiscard]] messages::tensor pack_changes(const model_changes& changes);
/// The inverse; none for any other tensor, or for more than `model_changes_max` steps.
[[nodiscard]] std::optional<model_changes> unpack_changes(const messages::tensor& packed);

/// Adds one change to a float32 model, without checking `result`.
///
/// Errors: none if the bytes are malformed or do not fit the model.
[[nodiscard]] std::optional<messages::tensor> apply_change(const model_change& change,
                                                           messages::tensor model);

/// How many of the steps lead to `model`; none if it is not on their way.
[[nodiscard]] std::optional<std::size_t> steps_before(const model_changes& changes,
                                                      const model_digest& model);

/// Returns the sender's model, bit for bit: `own` with the steps that it lacks.
///
/// Errors: the digest to request the model with. It is that of `own` if that is not on the way of
///         the steps, and all zeros if they are unusable.
[[nodiscard]] messages::result<messages::tensor, model_digest> apply_changes(
    const model_changes& changes, const messages::tensor& own);

}  // namespace starling::optimizers
