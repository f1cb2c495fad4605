#include "actors/federation/format/pooled_scores.hpp"

#include <algorithm>
#include <cmath>

#include "messages/text/listed.hpp"
#include "optimizers/core/data/typed_number.hpp"

namespace starling::actors::federation {

namespace {

/// Of two classes, that of the threshold, that which means yes, or else the rarer one. Empty for
/// more.
std::string positive_class_of(const score_counts& pooled) {
  if (pooled.classes.size() != 2) return {};
  if (pooled.positive >= 0) return pooled.classes[static_cast<std::size_t>(pooled.positive)];
  const auto first = optimizers::read_boolean(pooled.classes[0]);
  const auto second = optimizers::read_boolean(pooled.classes[1]);
  if (first && second && first != second) return pooled.classes[*first ? 0 : 1];
  return pooled
      .classes[!pooled.class_rows.empty() && pooled.class_rows[0] < pooled.class_rows[1] ? 0 : 1];
}

/// Sets the figures of the positive class, or else the means over the classes that have rows.
std::vector<class_scores> add_score_figures(const score_counts& counts, const std::string& positive,
                                            std::map<std::string, double>& figures) {
  if (!counts.totals.empty() && counts.totals[0] >= 1 && !figures.contains("examples")) {
    const double mean = std::max(0.0, counts.totals[1] / counts.totals[0]);
    figures["examples"] = std::round(counts.totals[0]);
    figures[counts.unit > 0 ? "rmse" : "accuracy"] =
        counts.unit > 0 ? counts.unit * std::sqrt(mean) : std::min(mean, 1.0);
  }
  auto classes = scores_by_class(counts);
  std::map<std::string, double> counted;
  for (auto one : classes) {
    if (!positive.empty() && one.name != positive) continue;
    if (positive.empty() && counts.noise == 0 && one.figures.contains("recall"))
      one.figures.emplace("precision", 0);  // never predicted
    for (const auto& [name, value] : one.figures)
      figures[name] += (value - figures[name]) / ++counted[name];
  }
  return classes;
}

names sites_without(score_counts::part part, const checked_results& results) {
  names found;
  for (const auto& [site, result] : results.by_site) {
    if ((result.scores.*part).empty() && result.scores.masked.empty()) found.push_back(site);
  }
  return found;
}

void warn_of_scores(const score_counts& pooled, checked_results& into) {
  auto& warnings = into.warnings;
  if (pooled.noise > 0) {
    warnings.push_back("each pooled count has noise with a standard deviation of about " +
                       std::to_string(std::lround(std::ceil(pooled.noise))) +
                       (pooled.unit > 0
                            ? ", and each error is clipped at twice the target's deviation"
                            : "; a figure or a class whose rows are within the noise is left out"));
  }
  for (const auto& one : into.evaluation.pooled) {
    if (pooled.noise == 0 && one.figures.contains("recall") && !one.figures.contains("precision"))
      warnings.push_back(
          "the model never predicts " + one.name +
          (pooled.classes.size() > 2 ? ", whose precision counts as 0 in the mean" : ""));
  }
  if (pooled.totals.empty())
    warnings.emplace_back("there are no figures, because a site has too few rows");
  if (pooled.classes.empty() && pooled.unit == 0)
    warnings.emplace_back("a model of more than 16 classes has only an accuracy");
  if (pooled.classes.empty()) return;
  for (const auto& [part, what] : {std::pair{&score_counts::outcomes, "precision and recall"},
                                   {&score_counts::risks, "AUC and calibration"}}) {
    const auto missing = sites_without(part, into);
    if (missing.empty() && !(pooled.*part).empty()) continue;
    const auto old_sites = std::ranges::count_if(missing, [&](const auto& site) {
      return into.by_site.at(site).provenance.version.empty();
    });
    const std::string of_release = "a site of release 0.3.0 sends no counts";
    const std::string of_cell =
        "a site withholds counts below its smallest cell, unless privacy.epsilon adds noise";
    warnings.push_back(
        std::string("the pooled ") + what +
        ((pooled.*part).empty() ? " are missing" : " leave out " + messages::listed(missing)) +
        ": " +
        (old_sites == 0                     ? of_cell
         : old_sites == std::ssize(missing) ? of_release
                                            : (of_release + ", and ").append(of_cell)));
  }
}

/// A training has no risks to rank across sites.
void add_auc_within_sites(checked_results& into) {
  double rows = 0, sum = 0;
  for (const auto& entry : into.by_site) {
    const auto& own = entry.second.figures;
    if (!own.contains("auc") || !own.contains("examples")) return;
    rows += own.at("examples");
    sum += own.at("examples") * own.at("auc");
  }
  into.figures["auc_within_sites"] = sum / rows;
}

}  // namespace

void pool_scores(const run_plan& plan, checked_results& into) {
  const bool is_evaluation = plan.kind == run_kind::evaluation;
  std::vector<score_counts> all;
  for (const auto& entry : into.by_site) {
    if (!entry.second.scores.empty()) all.push_back(entry.second.scores);
  }
  if (all.empty()) return;
  score_counts pooled;
  const auto why = rejection_by([&] {
    std::ranges::for_each(all, &score_counts::require_valid);
    pooled = pooled_counts(all);
  });
  if (!why.empty()) return into.warnings.push_back(why);  // one site must not void a model
  if (!is_evaluation && !sites_without(&score_counts::outcomes, into).empty())
    pooled.outcomes.clear();
  if (into.by_site.size() > 1) pooled.auc.clear();
  auto& found = into.evaluation;
  found.positive = positive_class_of(pooled);
  found.pooled = add_score_figures(pooled, found.positive, into.figures);
  for (auto& [site, result] : into.by_site) {
    if (!result.scores.totals.empty())
      found.sites[site] = add_score_figures(result.scores, found.positive, result.figures);
  }
  if (is_evaluation) return warn_of_scores(pooled, into);
  add_auc_within_sites(into);
}

}  // namespace starling::actors::federation
