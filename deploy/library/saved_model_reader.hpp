#pragma once

#include <filesystem>
#include <string>

#include "deploy/library/model_choice.hpp"
#include "messages/types/result.hpp"
#include "optimizers/inference/model/trained_model.hpp"
#include "optimizers/inference/model_loader.hpp"

namespace starling::deploy {

/// Reads the model of `choose_model`. Commands, the library and Python all read models so.
///
/// Errors: those of `choose_model` and of `read_trained_model`.
messages::result<optimizers::trained_model, std::string> read_chosen_model(
    const std::filesystem::path& path, const optimizers::model_factory& own,
    model_use use = model_use::predict, const std::string& site = {});

}  // namespace starling::deploy
