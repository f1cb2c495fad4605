#include "deploy/library/extension/installed_model.hpp"

#include <stdexcept>
#include <vector>

#include "deploy/config/key.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/library/extension/extensions.hpp"

namespace starling::deploy {

std::string own_model_section(const swarm_options& options) {
  if (!options.own.contains("model")) return "";
  std::vector<const key*> of_model;
  for (const key& one : keys()) {
    if (one.section == "model") of_model.push_back(&one);
  }
  return to_yaml(options, of_model);
}

std::shared_ptr<const optimizers::model> installed_model(const std::string& section,
                                                         const optimizers::dataset& like) {
  if (section.empty()) return nullptr;
  constexpr const char* remedy =
      "this model is of a kind that a program has added; use the program that trained it";
  const auto file = read_swarm_text(section, "own_model", ".");
  if (!file) throw std::runtime_error(remedy + (" (" + file.error().message + ")"));
  const auto kind = file->options.own.find("model");
  if (kind == file->options.own.end()) throw std::runtime_error(remedy);
  // The file may come from anywhere: other sections, which can name programs, are not taken.
  swarm_options options;
  options.own.insert(*kind);
  return plug_ins_for(options).make_learned(like);
}

}  // namespace starling::deploy
