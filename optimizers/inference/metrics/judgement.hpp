#pragma once

#include <cstddef>
#include <memory>
#include <string>

#include "optimizers/datasets/dataset.hpp"
#include "optimizers/inference/metrics/held_out_figures.hpp"
#include "optimizers/inference/model_loader.hpp"

namespace starling::deploy {

/// How well a model does on examples whose truth is known.
struct judgement {
  std::string target;                               ///< What is predicted; empty: it has no name.
  std::shared_ptr<const held_out_figures> figures;  ///< Null where no example has a truth.
  std::size_t left_out = 0;                         ///< Examples without one.
};
judgement judge(const trained_model& model, const optimizers::dataset& examples);

/// The share that is right, each class and what it was taken for; or errors in the target's unit.
std::string to_text(const judgement& of);
/// {"target", "examples", "left_out", "accuracy", "held_out"}, the last as in run.json.
std::string to_json(const judgement& of);

}  // namespace starling::deploy
