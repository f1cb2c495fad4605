#include "deploy/library/state/interim_models.hpp"

#include <cstddef>
#include <cstdint>
#include <format>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "actors/core/plan/plan.hpp"
#include "actors/core/plan/plug_ins.hpp"
#include "actors/core/plan/swarm_options.hpp"
#include "deploy/config/key.hpp"
#include "deploy/report/figures/report_input.hpp"
#include "messages/types/content_hash.hpp"
#include "messages/types/tensor.hpp"
#include "optimizers/core/model_files/checkpoint_files.hpp"
#include "optimizers/core/model_files/safetensors.hpp"
#include "optimizers/core/models/partial_model.hpp"

namespace starling::deploy {

namespace {

/// Empty if the text is no list of [name, shape].
std::vector<parameter_block> layout_of_python(const std::string& arrays) try {
  using entry = std::pair<std::string, std::vector<std::size_t>>;
  const auto entries = nlohmann::json::parse(arrays).get<std::vector<entry>>();
  std::vector<parameter_block> layout;
  layout.reserve(entries.size());
  std::size_t offset = 0;
  for (const auto& [name, shape] : entries) {
    layout.push_back({name, offset, shape});
    offset += layout.back().size();
  }
  return layout;
} catch (const nlohmann::json::exception&) {
  return {};
}

}  // namespace

interim_models::interim_models(const report_input& described, const std::string& run_name,
                               std::shared_ptr<const optimizers::partial_model> part,
                               const std::string& python_arrays)
    : notes_(described.inputs),
      changing_notes_(described.changing_notes),
      layout_(python_arrays.empty() ? described.layout : layout_of_python(python_arrays)),
      part_(std::move(part)) {
  notes_.insert({{"format", "starling"}, {"name", run_name}});
  if (!python_arrays.empty()) notes_["members"] = "python";
  const auto mappings = described.beside_model.find(optimizers::mappings_file_name);
  if (mappings != described.beside_model.end()) beside_.insert(*mappings);
}

std::string interim_models::encode(const messages::tensor& model, bool is_personal) const {
  if (model.empty() || model.precision() != messages::precision::float32 ||
      (layout_.empty() && notes_.contains("members")))
    return {};
  const auto whole = part_ && model.size() == part_->dimension() ? part_->whole_of(model) : model;
  auto notes = changing_notes_ ? changing_notes_() : std::map<std::string, std::string>();
  notes.insert(notes_.begin(), notes_.end());
  if (is_personal) notes.erase(optimizers::personal_layers_key);
  messages::content_hash hash;
  hash.add(whole.bytes());
  notes["model_hash"] = hash.hex();
  return optimizers::to_safetensors(whole.values(), layout_, notes);
}

std::string interim_models::file_of(const messages::tensor& model) const {
  return encode(model, false);
}

std::map<std::string, std::string> interim_models::files_of(const actors::checkpoint& saved) const {
  auto model = file_of(saved.model);
  if (model.empty()) return {};
  auto files = beside_;
  files["model.safetensors"] = std::move(model);
  nlohmann::json run{{"rounds", saved.round.value}, {"model_round", saved.model_round}};
  for (const auto& one : saved.personal) {
    files[std::format("personal-{}.safetensors", one.node)] = encode(one.model, true);
    run["personal"].push_back({{"name", one.name}, {"node", one.node}});
  }
  files["run.json"] = run.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
  return files;
}

std::string personal_layers_of(const swarm_options& options) {
  auto layers = find_key("strategy.personal")->write(options).value_or("[]");
  if (layers == "[]") layers.clear();
  return layers;
}

void check_kept_models(const swarm_options& options, const actors::plug_ins& own, bool has_folder) {
  constexpr std::uint64_t files_max = 10'000;
  const auto every = options.evaluation.keep_every;
  const auto require = [every](bool holds, const std::string& otherwise) {
    if (every > 0 && !holds) throw invalid_swarm("evaluation.keep_every", otherwise);
  };
  const bool searches = own.objective || options.has_shared_search() ||
                        !std::holds_alternative<objective::none>(options.objective);
  require(!searches && !own.program && !options.program.enabled(),
          "a search or a federated program has no model after each round; remove the key");
  require(!options.split.enabled(), "no process has the whole of a split model; remove the key");
  require(
      personal_layers_of(options).empty(),
      "with strategy.personal, the model of a round lacks the nodes' own layers; remove either");
  require(own.python_arrays != "[]",
          "the model has infinite values or large integers, which only its final file can hold; "
          "remove the key");
  require(has_folder, "the models are kept in the run folder, so name one with --report");
  if (every == 0) return;
  const auto evaluated = options.evaluation.every;
  require(evaluated > 0 && every % evaluated == 0,
          std::format("only evaluated rounds have a model, and evaluation.every is {} (accepted: a "
                      "multiple of it); set evaluation.every to {}",
                      evaluated, every));
  require(options.rounds.max / every <= files_max,
          std::format("it would keep more than {} models (accepted: at least {}, or a lower "
                      "rounds.max)",
                      files_max, (options.rounds.max + files_max - 1) / files_max));
}

}  // namespace starling::deploy
