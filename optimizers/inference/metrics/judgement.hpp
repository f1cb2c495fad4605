#pragma once

#include <cstddef>
#include <memory>
#include <string>

#include "optimizers/core/data/dataset.hpp"
#include "optimizers/core/metrics/held_out_figures.hpp"
#include "optimizers/inference/model/trained_model.hpp"

namespace starling::optimizers {

/// How well a model does on examples whose truth is known.
struct judgement {
  std::string target;                               ///< What is predicted; empty: it has no name.
  std::shared_ptr<const held_out_figures> figures;  ///< Null where no example has a truth.
  std::size_t left_out = 0;                         ///< Examples without one.
};
judgement judge(const trained_model& model, const dataset& examples);

}  // namespace starling::optimizers
