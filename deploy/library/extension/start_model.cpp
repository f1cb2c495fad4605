#include "deploy/library/extension/start_model.hpp"

#include <fstream>
#include <map>
#include <nlohmann/json.hpp>
#include <span>
#include <string>
#include <system_error>
#include <utility>
#include <variant>

#include "actors/core/task/client_exchange.hpp"
#include "deploy/config/key.hpp"
#include "deploy/report/run_directory.hpp"
#include "messages/security/files/encrypted_input.hpp"
#include "messages/types/content_hash.hpp"
#include "optimizers/core/federated/wrapping_strategy.hpp"
#include "optimizers/core/model_files/checkpoint_files.hpp"
#include "optimizers/core/model_files/safetensors.hpp"
#include "optimizers/core/model_files/safetensors_header.hpp"
#include "optimizers/core/model_files/sharded_model.hpp"
#include "optimizers/inference/model_loader.hpp"
#include "optimizers/networks/pretrained/pretrained_model.hpp"
#include "optimizers/networks/pretrained/transformers_folder.hpp"

namespace starling::deploy {

namespace {

messages::tensor start_or_throw(messages::result<messages::tensor, std::string> read) {
  if (!read) throw invalid_swarm("--start-from", read.error());
  return *std::move(read);
}

messages::result<messages::tensor, std::string> read_flat_parameters(std::filesystem::path path) {
  std::error_code unknown;
  if (optimizers::model_files_in(path).size() > 1) {
    try {
      return optimizers::stored_model({path}).read_all().parameters;
    } catch (const std::runtime_error& why) {
      return messages::failure{std::string(why.what())};
    }
  }
  if (std::filesystem::is_directory(path, unknown)) path = optimizers::main_model_file(path);
  const auto bytes = optimizers::read_saved_file(path);
  if (!bytes) return messages::failure{bytes.error()};
  if (messages::is_sealed_file(*bytes)) {
    return messages::failure{messages::decrypt_advice(path.string(), *bytes)};
  }
  auto file = optimizers::from_safetensors(*bytes);
  if (!file) return messages::failure{path.string() + ": " + file.error()};
  if (!file->parameters.all_finite()) {
    return messages::failure{path.string() + ": the model holds numbers that are not finite"};
  }
  return std::move(file->parameters);
}

/// A host's run folder then has only some weights, and the swarm file must describe the model.
bool starts_from_own_parts(const swarm_options& options,
                           const std::optional<std::filesystem::path>& path) {
  return path && options.split.enabled() && !options.hosts.list.empty() &&
         notes_of_model(*path).contains("cut");
}

}  // namespace

swarm_options with_start_model(swarm_options options,
                               const std::optional<std::filesystem::path>& path) {
  if (!path || starts_from_own_parts(options, path)) return options;
  optimizers::adopt_start_folder(*path, options.model, options.data);
  if (const auto resolved = optimizers::resolve_pretrained(options.model); !resolved) {
    throw invalid_swarm("--start-from", resolved.error());
  }
  const auto folder = optimizers::transformers_folder_of(*path);
  if (folder && optimizers::layers_of(options.model)) {
    const auto shape = optimizers::read_transformers_shape(*folder);
    if (!shape) throw invalid_swarm("--start-from", shape.error());
  }
  return options;
}

void start_from_model(const std::filesystem::path& path, const swarm_options& options,
                      actors::plug_ins& own) {
  own.start_notes = notes_of_model(path);
  if (own.accepts_other_start) {
    auto saved = start_or_throw(read_flat_parameters(path));
    if (saved.size() != own.initial.size()) {
      throw invalid_swarm("--start-from", path.string() + " holds " + std::to_string(saved.size()) +
                                              " parameters, and the trainers' initial model has " +
                                              std::to_string(own.initial.size()));
    }
    return actors::start_clients_from(std::move(saved), own);
  }
  if (!own.strategies || !std::holds_alternative<strategy::process>(options.strategy)) {
    own.start = [path](const optimizers::model& learned) {
      return start_or_throw(optimizers::read_parameters(path, learned));
    };
    return;
  }
  own.initial = start_or_throw(read_flat_parameters(path));
  own.strategies = [path, start = own.initial,
                    make = std::move(own.strategies)](messages::node_id node) {
    auto member = make(node);
    if (const auto size = member->parameters().size(); size != start.size()) {
      throw invalid_swarm("--start-from", "--start-from: " + path.string() + " holds " +
                                              std::to_string(start.size()) +
                                              " parameters, and the program has " +
                                              std::to_string(size));
    }
    optimizers::go_on_from(*member, start, {});
    return member;
  };
}

std::string start_fingerprint(const swarm_options& options, const actors::plug_ins& own,
                              const std::optional<std::filesystem::path>& path) {
  if (starts_from_own_parts(options, path)) return notes_of_model(*path)["part_of"];
  const bool personal = find_key("strategy.personal")->write(options).value_or("[]") != "[]";
  const bool clients =
      own.strategies && !std::holds_alternative<strategy::process>(options.strategy);
  if (personal || clients || std::holds_alternative<model::pretrained>(options.model) ||
      !std::holds_alternative<objective::none>(options.objective)) {
    return {};
  }
  if (!path) return "sampled from the seed";
  if (options.split.enabled() || optimizers::transformers_folder_of(*path)) {
    return optimizers::pretrained_fingerprint(model::pretrained{.folder = *path}, {});
  }
  // Not the file's bytes: hosts save the same parameters with different metadata.
  const auto parameters = read_flat_parameters(*path);
  if (!parameters) return {};  // loading the model reports it
  messages::content_hash hash;
  hash.add(parameters->bytes());
  return hash.hex();
}

std::map<std::string, std::string> notes_of_model(std::filesystem::path path) {
  constexpr std::uint64_t header_bytes_max = 100'000'000;  // of the format
  if (optimizers::is_checkpoint(optimizers::containing_file(path))) {
    auto embedded = optimizers::read_safetensors_header(path);
    return embedded ? std::move(embedded->metadata) : std::map<std::string, std::string>();
  }
  std::error_code unknown;
  if (std::filesystem::is_directory(path, unknown)) {
    const auto first = optimizers::model_files_in(path).front();
    path = std::filesystem::exists(first, unknown) ? first : path / "adapter_model.safetensors";
  }
  if (!std::filesystem::is_regular_file(path, unknown)) return {};
  std::ifstream file(path, std::ios::binary);
  std::uint64_t size = 0;
  if (!file.read(reinterpret_cast<char*>(&size), sizeof size) || size > header_bytes_max) return {};
  std::string text(size, ' ');
  file.read(text.data(), static_cast<std::streamsize>(size));
  auto header = nlohmann::json::parse(text, nullptr, false);
  std::map<std::string, std::string> notes;
  if (!header.is_object()) return notes;
  for (const auto& entry : header["__metadata__"].items()) {
    if (entry.value().is_string()) notes[entry.key()] = entry.value().get<std::string>();
  }
  return notes;
}

}  // namespace starling::deploy
