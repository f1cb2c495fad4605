#include "deploy/library/model_choice.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <format>
#include <nlohmann/json.hpp>
#include <span>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "actors/core/reports/run_result.hpp"
#include "deploy/library/state/unfinished_folder_driver.hpp"
#include "messages/text/printable.hpp"
#include "messages/types/content_hash.hpp"
#include "messages/types/result.hpp"
#include "optimizers/core/data/whole_file.hpp"
#include "optimizers/core/model_files/checkpoint_files.hpp"
#include "optimizers/core/model_files/safetensors_header.hpp"
#include "optimizers/core/model_files/sharded_model.hpp"

namespace starling::deploy {

namespace {

namespace fs = std::filesystem;

struct personal_file {
  std::string owner;
  std::string node;
  fs::path path;
};

/// What a folder or a checkpoint says about its model.
struct model_facts {
  std::string failure;  ///< Empty unless the run has failed.
  bool has_personal_layers = false;
  std::vector<personal_file> personal;
  std::string age;  ///< A remark, if the model is older than its checkpoint.
};

/// A run that was stopped has not failed.
bool names_failure(const std::string& stopped_by) {
  for (unsigned i = 0; i <= std::to_underlying(last_stop_reason); ++i) {
    const auto reason = static_cast<stop_reason>(i);
    if (to_string(reason) == stopped_by)
      return !is_success(reason) && reason != stop_reason::interrupted;
  }
  return true;
}

/// Nothing is known where run.json is missing, encrypted or of another tool.
model_facts read_model_facts(const fs::path& folder) try {
  using nlohmann::json;
  const auto text = optimizers::read_saved_file(folder / "run.json");
  if (!text) return {};
  const auto run = json::parse(*text, [](int depth, json::parse_event_t event, const json& value) {
    return depth <= 3 && (depth != 1 || event != json::parse_event_t::key || value != "per_round");
  });
  model_facts facts;
  if (const std::string ending = run.value("stopped_by", "interrupted"); names_failure(ending)) {
    const std::string detail = run.value("detail", "");
    facts.failure = messages::printable(detail.empty() ? ending : ending + ": " + detail);
  }
  // Releases before 0.6.0 stored it only in these words.
  facts.has_personal_layers = run.value(optimizers::personal_layers_key, false) ||
                              run.value("model_scope", "").starts_with("the shared layers");
  for (const auto& one : run.value("personal", json::array())) {
    const auto node = std::to_string(one.at("node").get<std::uint32_t>());
    auto file = folder / ("personal-" + node + ".safetensors");
    if (optimizers::has_saved_file(file))
      facts.personal.push_back({one.at("name").get<std::string>(), node, std::move(file)});
  }
  if (run.contains("model_round") && run.at("model_round") != run.at("rounds")) {
    facts.age = std::format(
        "the checkpoint of round {} has the model of round {}, the best or the last evaluated",
        run.at("rounds").get<std::uint64_t>(), run.at("model_round").get<std::uint64_t>());
  }
  return facts;
} catch (const nlohmann::json::exception&) {
  return {};
}

bool is_marked_as_shared(const fs::path& file) {
  const auto header = optimizers::read_safetensors_header(file);
  return header && header->metadata.contains(optimizers::personal_layers_key);
}

/// The files beside run.json that hold the run's last or best model, but no node's own.
bool is_shared_result(const fs::path& file) {
  const auto name = file.filename().string();
  return name == "model.safetensors" || name.ends_with("_model.safetensors");
}

model_choice choose_named_file(const fs::path& file, model_use use) {
  model_choice chosen{file};
  const bool is_shared = is_shared_result(file);
  const auto facts = is_shared || file.filename().string().starts_with("personal-")
                         ? read_model_facts(file.parent_path())
                         : model_facts();
  if (!facts.failure.empty())
    chosen.warnings.push_back(file.string() + ": its run has failed (" + facts.failure + ")");
  if (use == model_use::predict &&
      ((is_shared && facts.has_personal_layers) || is_marked_as_shared(file))) {
    chosen.warnings.push_back(file.string() +
                              ": its personal layers are untrained; each node's whole model is its "
                              "personal-NODE.safetensors");
  }
  for (const auto& one : facts.personal) {
    if (one.path.filename() == file.filename()) chosen.owner = one.owner;
  }
  return chosen;
}

std::string question_for_node(const fs::path& folder, const std::vector<personal_file>& all) {
  constexpr std::size_t listed_max = 8;
  const auto start = folder.string() + ": each node has personal layers, ";
  if (all.empty()) {
    return start + "and no node's are here; use the folder of the site that has trained them, or " +
           "name " + (folder / "model.safetensors").string() + " for the shared layers alone";
  }
  std::string nodes;
  for (const auto& one : std::span(all).first(std::min(all.size(), listed_max))) {
    nodes += nodes.empty() ? "" : ", ";
    nodes += one.node;
    if (one.owner != "node " + one.node) nodes += " or " + messages::printable(one.owner);
  }
  return start + "so name a node with --site (accepted: " + nodes +
         (all.size() > listed_max ? ", …" : "") + "), or its file, as in " +
         all.front().path.string();
}

}  // namespace

messages::result<model_choice, std::string> choose_model(const fs::path& path, model_use use,
                                                         const std::string& site) {
  std::error_code unknown;
  if (!is_directory(path, unknown) && !optimizers::is_checkpoint(path))
    return choose_named_file(path, use);
  model_choice chosen{path};
  const auto files = optimizers::model_files_in(path);
  if (!exists(files.front(), unknown)) {
    const auto saved = unfinished_folder::checkpoint_in(path);
    if (!exists(saved, unknown)) return chosen;  // its reader says what is missing
    return messages::failure{path.string() + ": its run has not ended, so it has no model yet; " +
                             "continue the run, or name " + saved.string()};
  }
  const auto facts = read_model_facts(path);
  if (!facts.age.empty()) chosen.remarks.push_back(facts.age);
  if (!facts.failure.empty()) {
    const auto failed = path.string() + ": its run has failed (" + facts.failure + ")";
    if (use != model_use::describe) {
      const bool is_whole =
          files.front().filename() == optimizers::main_model_file(path).filename();
      return messages::failure{failed + "; to use its model all the same, " +
                               (is_whole
                                    ? "name " + files.front().string()
                                    : "name its files to `starling export`, which joins them")};
    }
    chosen.warnings.push_back(failed);
  }
  if (use != model_use::predict ||
      !(facts.has_personal_layers || is_marked_as_shared(files.front())))
    return chosen;
  const auto own = std::ranges::find_if(facts.personal, [&](const personal_file& one) {
    return one.owner == site || one.node == site || facts.personal.size() == 1;
  });
  if (own == facts.personal.end())
    return messages::failure{question_for_node(path, facts.personal)};
  chosen.path = own->path;
  if (site.empty() || own->owner == site || own->node == site) chosen.owner = own->owner;
  return chosen;
}

std::string hash_of_saved_model(const fs::path& path) {
  constexpr std::size_t piece_bytes = std::size_t{4} << 20U;
  auto files = optimizers::model_files_in(path);
  if (!optimizers::has_saved_file(files.front())) files = {path / "adapter_model.safetensors"};
  auto header = optimizers::read_safetensors_header(files.front());
  if (!header) return {};
  for (const char* key : {"model_hash", "content_hash"}) {
    const auto& stated = header->metadata[key];
    if (stated.size() == 64 && stated.find_first_not_of("0123456789abcdef") == std::string::npos)
      return stated;
  }
  messages::content_hash hash;
  for (const auto& file : files) {
    for (std::size_t at = 0;; at += piece_bytes) {
      const auto piece = optimizers::read_part(file, at, piece_bytes);
      if (piece) hash.add(std::as_bytes(std::span(*piece)));
      if (!piece || piece->size() < piece_bytes) break;
    }
  }
  return hash.hex();
}

}  // namespace starling::deploy
