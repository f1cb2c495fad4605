#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "messages/types/result.hpp"
#include "optimizers/core/data/dataset.hpp"
#include "optimizers/options.hpp"

// `model.kind: pretrained` and `data.tokenizer`: what a folder decides for a swarm.

namespace starling::optimizers {

/// Turns `model::pretrained` into the `model::network` with its folder's layers, and leaves other
/// kinds as they are. No weights are read.
///
/// Errors: one sentence where no folder is named, or it holds no language model that can be read.
messages::result<starling::model::options, std::string> resolve_pretrained(
    const starling::model::options& model);

/// Says why a pretrained model cannot learn from `train`: these are not tokens of a tokenizer, or
/// more or longer than the model allows. Nothing for other kinds.
std::optional<std::string> misfit_of_pretrained(const starling::model::options& model,
                                                const dataset& train);

/// Gives a text without `tokenizer` that of a pretrained model.
starling::dataset::options with_model_tokenizer(starling::dataset::options data,
                                                const starling::model::options& model);

/// Lets `start` take the place of a pretrained model's folder. For other kinds of model, a text
/// without `tokenizer` gets that of `start`, if it has one.
void adopt_start_folder(const std::filesystem::path& start, starling::model::options& model,
                        starling::dataset::options& data);

/// Returns a text that is equal for two swarms whose folders hold the same weights and tokenizer,
/// wherever these folders are. Empty where the swarm names no such folder.
std::string pretrained_fingerprint(const starling::model::options& model,
                                   const starling::dataset::options& data);

}  // namespace starling::optimizers
