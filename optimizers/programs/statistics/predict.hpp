#pragma once

#include <string>
#include <vector>

#include "optimizers/datasets/columns/column_table.hpp"
#include "optimizers/programs/statistics/results.hpp"

namespace starling::programs {

struct predicted_rows {
  result_table table;  ///< One row for each of the input; NaN where there is no prediction.
  std::vector<std::string> warnings{};
};

/// Applies the results of glm, cox, boosted_trees, kmeans or pca to a local table. `site` chooses
/// the baseline hazard and the value of `site()`. The column `id` is copied.
///
/// Throws: std::invalid_argument for other or damaged results, or a table that does not fit.
predicted_rows predict_rows(const program_results& fitted, const optimizers::column_table& table,
                            const std::string& site = {}, const std::string& id = {});

/// `table` by the reader that the results record, else by its own, else by the one that fits the
/// model's inputs and outcome.
///
/// Throws: std::invalid_argument where the reader matters and is unknown.
optimizers::column_table table_for_evaluation(const program_results& fitted,
                                              const optimizers::column_table& table,
                                              const std::string& site,
                                              std::vector<std::string>& remarks);

/// Whether a prediction may differ by the name of the site.
bool depends_on_site(const program_results& fitted);

}  // namespace starling::programs
