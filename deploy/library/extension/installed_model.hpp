#pragma once

#include <memory>
#include <string>

#include "actors/core/plan/swarm_options.hpp"
#include "optimizers/core/models/model.hpp"

namespace starling::deploy {

/// The `model` section of a swarm file with these options; empty unless its kind is one that the
/// program has installed.
std::string own_model_section(const swarm_options& options);

/// A `model_factory` for the kinds that the program has installed. Null for an empty section.
///
/// Throws: std::runtime_error where the section names no such kind, or has wrong keys.
std::shared_ptr<const optimizers::model> installed_model(const std::string& section,
                                                         const optimizers::dataset& like);

}  // namespace starling::deploy
