#include "deploy/server/federation/plan/run_results.hpp"

#include <algorithm>
#include <cmath>

#include "messages/text/printable.hpp"

namespace starling::deploy::federation {

namespace {

/// The model that most sites have signed, or each site's where the models differ by design.
void choose_models(checked_results& into, std::size_t sites) {
  std::map<file_list, std::size_t> votes;
  std::size_t own_models = 0;
  for (const auto& entry : into.by_site) {
    const auto& result = entry.second;
    if (2 * ++votes[result.files] > sites) into.files = result.files;
    if (result.record.is_object() && result.record.value("model_hash", "").empty()) ++own_models;
  }
  const bool agreed = !into.files.empty();
  require(agreed || 2 * own_models > sites,
          "no model has the signatures of more than half of the sites");
  if (!agreed) into.warnings.emplace_back("in this topology each site ends with its own model");
  for (const auto& [site, result] : into.by_site) {
    if (agreed && result.files != into.files)
      into.warnings.push_back(site + " has signed another model");
    if (!agreed && result.files.contains("model.safetensors"))
      into.files[site + "/model.safetensors"] = result.files.at("model.safetensors");
  }
}

void pool_figures(checked_results& into) {
  std::map<std::string, double> weights;
  for (const auto& entry : into.by_site) {
    const auto& own = entry.second.figures;
    const double weight = own.contains("examples") ? std::max(own.at("examples"), 1.0) : 1;
    for (const auto& [name, value] : own) {
      const bool is_mean = name == "loss" || name == "accuracy";
      const auto key = is_mean && !own.contains("examples") ? "unweighted_" + name : name;
      auto& pooled = into.figures[key];
      if (name == "examples") {
        pooled += value;
      } else if (name == "rounds" || name == "epsilon") {
        pooled = std::max(pooled, value);
      } else if (name == "rmse") {
        pooled = std::sqrt(pooled * pooled +
                           (value * value - pooled * pooled) * weight / (weights[key] += weight));
      } else {
        pooled += (value - pooled) * weight / (weights[key] += weight);
      }
    }
  }
}

}  // namespace

bool are_enough(const run_plan& plan, const names& sites, const names& finished) {
  if (plan.kind == "evaluation") return finished.size() >= plan.minimum;
  return 2 * finished.size() > sites.size() &&
         (plan.trains_in_swarm() || std::ranges::count(finished, sites.front()) > 0);
}

checked_results check_results(const run_plan& plan, const std::map<std::string, json>& documents) {
  checked_results found;
  std::map<names, names> signers;  // by the sites that they say took part
  for (const auto& [site, document] : documents) {
    const auto& result = found.by_site[site] = plan.signed_by_site("site result 1", site, document);
    plan.require_selection(result.sites);
    require_files(result.files);
    if (std::ranges::count(result.sites, site) > 0) signers[result.sites].push_back(site);
  }
  const auto chosen = std::ranges::find_if(
      signers, [&](const auto& one) { return are_enough(plan, one.first, one.second); });
  require(chosen != signers.end(), "too few sites have signed a result");
  std::erase_if(found.by_site, [&](const auto& one) {
    return std::ranges::count(chosen->second, one.first) == 0;
  });
  for (const auto& site : plan.sites) {
    if (!found.by_site.contains(site)) {
      found.warnings.push_back(site + (std::ranges::count(chosen->first, site) > 0
                                           ? " has not signed the result"
                                           : " took no part"));
      continue;
    }
    for (const auto& note : found.by_site[site].notes)
      found.warnings.push_back(site + ": " + messages::printable(note));
  }
  if (plan.trains_in_swarm()) {
    choose_models(found, chosen->first.size());
  } else if (plan.kind != "evaluation") {
    found.files = found.by_site.at(chosen->first.front()).files;
  }
  pool_figures(found);
  return found;
}

}  // namespace starling::deploy::federation
