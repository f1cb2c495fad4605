#pragma once

#include <map>
#include <string>

#include "optimizers/core/model_files/input_range.hpp"
#include "optimizers/options.hpp"

namespace starling::optimizers {

/// What a model's file says in its metadata, each as a string.
using model_metadata = std::map<std::string, std::string>;

/// What the tensors do not tell of a model: `activation` of the hidden layers, relu or tanh, and
/// `output`: softmax, the probabilities of classes, or linear, a number. Of a network its layers as
/// they are written in a swarm file, `stack`, the `shape` of an example, how many numbers it has,
/// `features`, and how many the data asked for, `outputs`; of a text its `token_pairs` or its
/// `tokenizer`.
model_metadata notes_on_model(const starling::model::options& model, const dataset& learned);

/// `input_min` and `input_max`, where the range is known.
model_metadata notes_on_range(const input_range& range);

}  // namespace starling::optimizers
