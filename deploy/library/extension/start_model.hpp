#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>

#include "actors/core/plan/plug_ins.hpp"
#include "actors/core/plan/swarm_options.hpp"

namespace starling::deploy {

/// Returns the options with the layers and the tokenizer that `--start-from` brings along.
///
/// Throws: invalid_swarm for a Hugging Face folder of a model that is not supported.
swarm_options with_start_model(swarm_options options,
                               const std::optional<std::filesystem::path>& path);

/// Makes all nodes begin with the model in a report folder, a Hugging Face folder of GPT-2 or a
/// model.safetensors: `--start-from`.
/// Programs of `strategy.kind: process` get its numbers in the order of the file.
///
/// Throws: invalid_swarm where it cannot be read or does not fit; for a model of the library when
/// the swarm is prepared, for a program when that has started.
void start_from_model(const std::filesystem::path& path, const swarm_options& options,
                      actors::plug_ins& own);

/// Identifies the parameters that a new run starts from, so that hosts can compare them.
///
/// Empty where they may differ (personal layers), where hosts compare or exchange
/// them in another way (pretrained models, a program's own clients), and without a model.
std::string start_fingerprint(const swarm_options& options, const actors::plug_ins& own,
                              const std::optional<std::filesystem::path>& path);

/// The metadata of a model file or run folder; empty where it has none that can be read.
std::map<std::string, std::string> notes_of_model(std::filesystem::path path);

}  // namespace starling::deploy
