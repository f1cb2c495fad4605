#pragma once

#include <memory>

#include "optimizers/models/model.hpp"
#include "optimizers/options.hpp"

namespace starling::deploy {

/// A TorchScript module as a model for data like `train`.
///
/// Throws: invalid_swarm where the program came without LibTorch, the file holds no module, or the
/// module does not take the examples.
std::shared_ptr<const optimizers::model> load_torch_model(const starling::model::torchscript& what,
                                                          const optimizers::dataset& train);

/// What libstarling_torch.so has under this name: a new model, or null and why.
inline constexpr const char* torch_door = "starling_torch_model";
using torch_door_function = optimizers::model*(const char* path, const optimizers::dataset& train,
                                               std::string& why);

}  // namespace starling::deploy
