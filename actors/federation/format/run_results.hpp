#pragma once

#include <functional>

#include "actors/federation/format/run_messages.hpp"
#include "actors/federation/format/score_counts.hpp"
#include "optimizers/summed_arrays.hpp"

namespace starling::actors::federation {

/// The files of a trained model. Only Python code writes others than the first.
inline constexpr std::array model_files{"model.safetensors", "config.json", "adapter_config.json",
                                        "adapter_model.safetensors"};

/// A warning of a site.
struct site_warning {
  std::string cause;    ///< The name of a `run_cause`.
  std::string subject;  ///< A key, or a column that the plan names.

  NLOHMANN_DEFINE_TYPE_INTRUSIVE(site_warning, cause, subject)
};

/// What a site's result was made with. A site of release 0.3.0 leaves it empty.
struct site_provenance {
  std::string version;       ///< Of its program.
  std::string data_digest;   ///< Keyed by the site, so it shows only whether the data has changed.
  std::string data_version;  ///< As its steward names it.
  wall_time began = 0;
  wall_time ended = 0;

  NLOHMANN_DEFINE_TYPE_INTRUSIVE_WITH_DEFAULT(site_provenance, version, data_digest, data_version,
                                              began, ended)
};

/// What a site signs when its part of a run has succeeded.
struct site_result {
  std::string plan;
  names sites;
  file_list files;
  std::map<std::string, double> figures;
  curve_points curve;
  names notes;  ///< Fixed sentences, never text from the site's data.
  json record;  ///< The result record that the hosts have cosigned; null without one.
  std::vector<site_warning> warnings;     ///< The causes of `notes`.
  std::map<std::string, double> factors;  ///< The site's unit factors, by column.
  names left;                             ///< The sites that took part in earlier rounds only.
  summed_arrays sums;
  score_counts scores;
  site_provenance provenance;
  std::string
      record_head;  ///< The signed head of the site's record, which it can then not cut back.

  NLOHMANN_DEFINE_TYPE_INTRUSIVE_WITH_DEFAULT(site_result, plan, sites, files, figures, curve,
                                              notes, record, warnings, factors, left, sums, scores,
                                              provenance, record_head)
};

/// Whether the results of these sites make a result of the run.
bool are_enough(const run_plan& plan, const names& sites, const names& finished);

struct class_evaluation {
  std::string positive;  ///< The class of a run's figures; empty: they are means over the classes.
  std::vector<class_scores> pooled;
  std::map<std::string, std::vector<class_scores>> sites;

  NLOHMANN_DEFINE_TYPE_INTRUSIVE(class_evaluation, positive, pooled, sites)
};

/// A run's result, as anyone can check it without the hub.
struct checked_results {
  std::map<std::string, site_result> by_site;
  file_list files;
  names warnings;
  std::map<std::string, double> figures;  ///< Over all sites.
  /// Set where only the hosts' result record has enough signatures: the hash that it names.
  std::string cosigned_model;
  summed_arrays sums;  ///< Over all sites.
  class_evaluation evaluation;
};

/// The plan's sites whose signatures of a result record are valid.
using cosigner_check = std::function<names(const run_plan&, const json& record)>;

checked_results check_results(const run_plan& plan, const std::map<std::string, json>& documents,
                              const cosigner_check& cosigners_of = {});

}  // namespace starling::actors::federation
