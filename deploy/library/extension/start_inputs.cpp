#include "deploy/library/extension/start_inputs.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <vector>

#include <nlohmann/json.hpp>

#include "actors/core/plan/plug_ins.hpp"
#include "optimizers/core/model_files/model_metadata.hpp"

namespace starling::deploy {

namespace {

struct new_level {
  std::string column;
  std::string level;
  bool is_here = false;  ///< Some row of this process has it.
};

std::set<std::string> names_in_note(const std::map<std::string, std::string>& notes,
                                    const std::string& key) {
  std::set<std::string> found;
  if (!notes.contains(key)) return found;
  for (const auto& name : nlohmann::json::parse(notes.at(key), nullptr, false)) {
    if (name.is_string()) found.insert(name.get<std::string>());
  }
  return found;
}

template <class Test>
bool has_row(const optimizers::data_split& data, Test test) {
  for (const auto& part : {data.train, data.validation, data.test}) {
    for (std::size_t row = 0; part && row < part->size(); ++row) {
      if (test(*part, row)) return true;
    }
  }
  return false;
}

/// An input for a category is named "column=category", and is 1 or 0.
void add_new_categories(const std::set<std::string>& known, const optimizers::data_split& data,
                        std::vector<new_level>& into) {
  const auto& inputs = data.train->feature_names;
  for (std::size_t i = 0; !known.empty() && inputs.size() > known.size() && i < inputs.size();
       ++i) {
    const auto at = inputs[i].find('=');
    if (at == std::string::npos || known.contains(inputs[i])) continue;
    const auto has_it = [i](const auto& part, std::size_t row) { return part.input(row)[i] == 1; };
    into.push_back({inputs[i].substr(0, at), inputs[i].substr(at + 1), has_row(data, has_it)});
  }
}

void add_new_classes(const std::set<std::string>& known, const optimizers::data_split& data,
                     std::vector<new_level>& into) {
  const auto& classes = data.train->class_names;
  for (std::size_t i = 0; !known.empty() && classes.size() > known.size() && i < classes.size();
       ++i) {
    if (known.contains(classes[i])) continue;
    const auto has_it = [i](const auto& part, std::size_t row) {
      return part.targets[row] == static_cast<float>(i);
    };
    into.push_back({data.train->target_name, classes[i], has_row(data, has_it)});
  }
}

}  // namespace

void require_known_levels(const std::map<std::string, std::string>& notes,
                          const optimizers::data_split& data) {
  const auto inputs = names_in_note(notes, "inputs");
  if (!data.train || inputs.empty()) return;
  std::vector<new_level> found;
  add_new_categories(inputs, data, found);
  add_new_classes(names_in_note(notes, "classes"), data, found);
  if (found.empty()) return;
  const auto own = std::ranges::find_if(found, &new_level::is_here);
  const auto& named = own != found.end() ? *own : found.front();
  throw invalid_swarm(
      "--start-from",
      std::string("the starting model belongs to other data: ") +
          (named.is_here ? "the table" : "another host's table") + " has the category '" +
          named.level + "' in column '" + named.column +
          "', which it does not know\nhint: map it to a known category, or train a new model",
      {named.is_here ? run_cause::undeclared_level : run_cause::stopped_elsewhere, named.column});
}

std::string check_activation(const std::map<std::string, std::string>& notes,
                             const model::options& chosen, const optimizers::data_split& data) {
  const auto* dense = std::get_if<model::mlp>(&chosen);
  if (dense == nullptr || dense->layers.size() < 3 || !data.train || !notes.contains("activation"))
    return {};
  const std::string used = optimizers::notes_on_model(chosen, *data.train).at("activation");
  const std::string other = used == "relu" ? "tanh" : "relu";
  if (notes.at("activation") != other) return {};
  auto finding = "the starting model was trained with " + other + ", and this run uses " + used +
                 ", which changes what it predicts: set model.hidden: " + other;
  if (dense->hidden != model::activation::automatic) return finding;
  throw invalid_swarm("--start-from", finding, {run_cause::bad_setting, "model.hidden"});
}

}  // namespace starling::deploy
