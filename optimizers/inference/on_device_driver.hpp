#pragma once

#include <stdexcept>

#include "optimizers/inference/model/trained_model.hpp"
#include "optimizers/options.hpp"

namespace starling::optimizers {

/// A device cannot serve a saved model, and has given no result for it.
struct unusable_device : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// Makes the model compute on the device that `where` names, which may be the processor. The
/// parameters are uploaded here, once. The model stays thread-safe: calls take turns.
///
/// Throws: unusable_device if a module, a library, the device or memory is missing, or a device
///         cannot compute the model; it is then unchanged. Its first use throws that too, if it
///         fails or differs from the processor. Later failures are std::runtime_error.
void compute_on(trained_model& trained, const starling::strategy::local_work& where);

}  // namespace starling::optimizers
