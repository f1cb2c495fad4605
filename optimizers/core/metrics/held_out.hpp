#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <span>

#include "messages/types/tensor.hpp"
#include "optimizers/core/data/dataset.hpp"
#include "optimizers/core/metrics/held_out_figures.hpp"
#include "optimizers/core/models/model.hpp"

namespace starling::optimizers {

/// What the model with these parameters makes of the first `examples_max` examples of the test set;
/// 0: of all. Null where there is none, where it is a text with a given tokenizer, or where the
/// model cannot say what it takes an example for.
///
/// `scaled`: how the set's real targets were scaled; errors are told in the unit they had before.
/// `members`: whose the examples are, where each member has its own.
/// `threshold`: the one that `learned` applies; its class gets the precision-recall curve.
std::shared_ptr<const held_out_figures> look_into(
    const optimizers::model& learned, const dataset* test, std::size_t examples_max,
    const messages::tensor& parameters, const target_scaling& scaled = {},
    std::span<const member_examples> members = {},
    const std::optional<decision_threshold>& threshold = {});

}  // namespace starling::optimizers
