#pragma once

#include <string>
#include <vector>

#include "deploy/library/model_choice.hpp"
#include "optimizers/inference/model_loader.hpp"

namespace starling::deploy {

/// A line on stderr for each, after "warning: ".
void print_warnings(const std::vector<std::string>& warnings);

/// The MODEL of a command, which may be of a kind that the program has added. Prints its warnings.
messages::result<optimizers::trained_model, std::string> load_model(
    const std::string& path, const std::string& site = {}, model_use use = model_use::predict);

}  // namespace starling::deploy
