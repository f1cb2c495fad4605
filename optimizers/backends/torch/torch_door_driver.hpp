#pragma once

#include <memory>

#include <string>
#include "messages/types/result.hpp"
#include "optimizers/core/models/model.hpp"
#include "optimizers/options.hpp"
#include "optimizers/registry.hpp"

namespace starling::optimizers {

/// A TorchScript module as a model for data like `train`.
///
/// Errors: the program came without LibTorch, the file holds no module, or the module does not
///         take the examples.
messages::result<std::shared_ptr<const optimizers::model>, torch_error> load_torch_model(
    const starling::model::torchscript& what, const dataset& train);

/// What libstarling_torch.so has under this name: a new model, or null and why.
inline constexpr const char* torch_door = "starling_torch_model";
using torch_door_function = optimizers::model*(const char* path, const dataset& train,
                                               std::string& why);

}  // namespace starling::optimizers
