#include "deploy/library/saved_model_reader.hpp"

#include <filesystem>
#include <string>

#include "deploy/library/model_choice.hpp"
#include "messages/types/result.hpp"
#include "optimizers/inference/model/trained_model.hpp"
#include "optimizers/inference/model_loader.hpp"

namespace starling::deploy {

namespace {

/// A personal model reads rows as its node's site does, under the name `site` too.
void narrow_to_owner(const std::string& owner, const std::string& site, bool site_names_owner,
                     optimizers::trained_model& model) {
  if (const auto found = model.mappings.find(owner); found != model.mappings.end())
    model.mappings[""] = found->second;
  if (!site_names_owner) return;
  auto& units = model.units;
  const auto own = units.sites.find(owner);
  const auto factors = own == units.sites.end() ? units.by_default() : own->second;
  units.sites.try_emplace(site, factors);
}

}  // namespace

messages::result<optimizers::trained_model, std::string> read_chosen_model(
    const std::filesystem::path& path, const optimizers::model_factory& own, model_use use,
    const std::string& site) {
  const auto chosen = choose_model(path, use, site);
  if (!chosen) return messages::failure{chosen.error()};
  auto model = optimizers::read_trained_model(chosen->path, own);
  if (!model) return model;
  model->warnings.insert(model->warnings.end(), chosen->warnings.begin(), chosen->warnings.end());
  model->remarks.insert(model->remarks.end(), chosen->remarks.begin(), chosen->remarks.end());
  if (!chosen->owner.empty())
    narrow_to_owner(chosen->owner, site, !site.empty() && chosen->path != path, *model);
  return model;
}

}  // namespace starling::deploy
