#include "actors/federation/format/run_results.hpp"

#include <algorithm>
#include <cmath>

#include "actors/federation/format/pooled_scores.hpp"
#include "actors/federation/format/trained_rows.hpp"
#include "messages/text/printable.hpp"

namespace starling::actors::federation {

namespace {

/// The model that most sites have signed, or each site's where the models differ by design.
void choose_models(checked_results& into, std::size_t sites) {
  std::map<file_list, std::size_t> votes;
  std::map<std::string, std::size_t> parameter_votes;
  std::size_t own_models = 0;
  for (const auto& entry : into.by_site) {
    const auto& result = entry.second;
    if (2 * ++votes[result.files] > sites) into.files = result.files;
    if (!result.record.is_object()) continue;
    const auto hash = result.record.value("model_hash", "");
    ++(hash.empty() ? own_models : parameter_votes[hash]);
  }
  const bool agreed = !into.files.empty();
  const bool by_design = 2 * own_models > sites;
  const bool share_parameters =
      std::ranges::any_of(parameter_votes, [&](const auto& one) { return 2 * one.second > sites; });
  require(agreed || by_design || share_parameters,
          "no model has the signatures of more than half of the sites");
  if (!agreed)
    into.warnings.emplace_back(by_design
                                   ? "in this topology each site ends with its own model"
                                   : "the sites have the same trained parameters, but their files "
                                     "differ in what does not travel; each has a folder");
  for (const auto& [site, result] : into.by_site) {
    if (agreed && result.files != into.files)
      into.warnings.push_back(site + " has signed another model");
    if (agreed) continue;
    for (const auto* name : model_files) {
      if (result.files.contains(name)) into.files[site + '/' + name] = result.files.at(name);
    }
  }
}

/// Weighted by rows if all sites with a loss or an accuracy give them.
void pool_figures(checked_results& into, bool has_code) {
  const auto is_mean = [](const std::string& name) { return name == "loss" || name == "accuracy"; };
  const bool weighted = std::ranges::all_of(into.by_site, [&](const auto& site) {
    const auto& own = site.second.figures;
    return own.contains("examples") || (!own.contains("loss") && !own.contains("accuracy"));
  });
  std::map<std::string, double> weights;
  const auto add = [&](const std::string& name, double value, double weight) {
    into.figures[name] += (value - into.figures[name]) * weight / (weights[name] += weight);
  };
  for (const auto& entry : into.by_site) {
    const auto& own = entry.second.figures;
    const double weight = own.contains("examples") ? std::max(own.at("examples"), 1.0) : 1;
    for (const auto& [name, value] : own) {
      if (is_mean(name) && (has_code || !weighted)) add("unweighted_" + name, value, 1);
      if (name == "examples") {
        into.figures[name] += value;
      } else if (name == "rounds" || name == "epsilon") {
        into.figures[name] = std::max(into.figures[name], value);
      } else if (weighted || !is_mean(name)) {
        add(name, name == "rmse" ? value * value : value, weight);
      }
    }
  }
  if (into.figures.contains("rmse")) into.figures["rmse"] = std::sqrt(into.figures["rmse"]);
}

void pool_sums(checked_results& into) {
  std::vector<summed_arrays> parts;
  for (const auto& entry : into.by_site) parts.push_back(entry.second.sums);
  names left_out;
  into.sums = sum_of(parts, left_out);
  for (const auto& name : left_out)
    into.warnings.push_back("the array '" + name +
                            "' has no sum, because some sites have not sent it");
}

void add_warnings(const run_plan& plan, const names& taking_part, checked_results& found) {
  const bool began_again = std::ranges::any_of(found.by_site, [](const auto& one) {
    return std::ranges::any_of(one.second.warnings,
                               [](const auto& warning) { return warning.cause == "began_again"; });
  });
  const auto* left = began_again
                         ? " has left, and rounds before the new beginning are not in the model"
                         : " took part only in the earlier rounds";
  for (const auto& site : plan.sites) {
    const bool has_left = std::ranges::any_of(found.by_site, [&](const auto& one) {
      return std::ranges::count(one.second.left, site) > 0;
    });
    if (!found.by_site.contains(site)) {
      found.warnings.push_back(site + (std::ranges::count(taking_part, site) > 0
                                           ? " has not signed the result"
                                       : has_left ? left
                                                  : " took no part"));
      continue;
    }
    for (const auto& note : found.by_site[site].notes)
      found.warnings.push_back(site + ": " + messages::printable(note));
  }
}

}  // namespace

bool are_enough(const run_plan& plan, const names& sites, const names& finished) {
  if (plan.runs_at_each_site()) return finished.size() >= plan.minimum;
  return 2 * finished.size() > sites.size() &&
         (plan.trains_in_swarm() || std::ranges::count(finished, sites.front()) > 0);
}

checked_results check_results(const run_plan& plan, const std::map<std::string, json>& documents,
                              const cosigner_check& cosigners_of) {
  checked_results found;
  std::map<names, names> signers;  // by the sites that they say took part
  for (const auto& [site, document] : documents) {
    auto& result = found.by_site[site] = plan.signed_by_site("site result 1", site, document);
    if (plan.kind == run_kind::evaluation) label_evaluation_of_old_release(result);
    plan.require_selection(result.sites);
    require_files(result.files);
    require(problem_of(result.sums).empty(), site + " has signed malformed arrays");
    if (std::ranges::count(result.sites, site) > 0) signers[result.sites].push_back(site);
  }
  auto chosen = std::ranges::find_if(
      signers, [&](const auto& one) { return are_enough(plan, one.first, one.second); });
  const bool by_record = chosen == signers.end() && plan.trains_in_swarm() && cosigners_of;
  if (by_record) {
    chosen = std::ranges::find_if(signers, [&](const auto& one) {
      return std::ranges::any_of(one.second, [&](const auto& site) {
        return are_enough(plan, one.first, cosigners_of(plan, found.by_site[site].record));
      });
    });
  }
  require(chosen != signers.end(), "too few sites have signed a result");
  std::erase_if(found.by_site, [&](const auto& one) {
    return std::ranges::count(chosen->second, one.first) == 0 ||
           (by_record && !are_enough(plan, chosen->first, cosigners_of(plan, one.second.record)));
  });
  add_warnings(plan, chosen->first, found);
  if (by_record) {
    found.cosigned_model = found.by_site.begin()->second.record.value("model_hash", "");
    found.warnings.emplace_back(
        "most sites were interrupted after they had signed the model's parameters; only the others "
        "vouch for its file, and that it is of this run");
  }
  if (plan.trains_in_swarm()) {
    choose_models(found, by_record ? found.by_site.size() : chosen->first.size());
  } else if (!plan.runs_at_each_site()) {
    found.files = found.by_site.at(chosen->first.front()).files;
  }
  pool_figures(found, plan.has_code());
  pool_sums(found);
  pool_scores(plan, found);
  if (!plan.settings.value("strategy.personal", json()).empty())
    found.warnings.emplace_back(
        "the personal layers stay at the sites, and are untrained in this model; the figures are "
        "of "
        "the sites' own models");
  return found;
}

}  // namespace starling::actors::federation
