#include "optimizers/programs/statistics/fitted_reader.hpp"

#include <algorithm>
#include <iterator>
#include <vector>

namespace starling::programs {

namespace {

using centres_by_column = std::map<std::string, double>;

centres_by_column mean_by_name(const std::vector<std::string>& names,
                               const std::vector<double>& values) {
  centres_by_column means, counts;
  for (std::size_t i = 0; i < std::min(names.size(), values.size()); ++i) {
    double& mean = means[names[i]];
    const double count = ++counts[names[i]];
    mean += (values[i] - mean) / count;
  }
  return means;
}

/// The covariance C is proportional to the inverse of X'WX, whose first column is proportional to
/// the weighted means m if the first term is the intercept. So rows 1 … p of C m are 0, with m₀
/// = 1.
centres_by_column regression_means(const program_results& fitted) {
  const bool is_sandwich = fitted.options.contains("robust") ||
                           fitted.options.contains("cluster") || fitted.options.contains("weights");
  if (is_sandwich || option_text(fitted.options, "byzantine") != "0" ||
      std::ranges::count(fitted.tables, "covariance", &result_table::name) == 0)
    return {};
  const auto& table = fitted.table("covariance");
  const auto terms = table.texts("(term)");
  if (terms.empty() || terms[0] != "Intercept" || table.columns.size() != terms.size() + 1)
    return {};
  std::vector<std::vector<double>> rows;
  rows.reserve(terms.size());
  for (const auto& term : terms) rows.push_back(table.numbers(term));
  // Gauss-Jordan elimination, which needs no pivoting for a positive definite matrix.
  for (std::size_t k = 1; k < rows.size(); ++k) {
    if (!(rows[k][k] > 0)) return {};
    for (std::size_t i = 1; i < rows.size(); ++i) {
      if (i == k) continue;
      const double factor = rows[i][k] / rows[k][k];
      for (std::size_t j = 0; j < rows.size(); ++j) rows[i][j] -= factor * rows[k][j];
    }
  }
  centres_by_column means;
  for (std::size_t k = 1; k < rows.size(); ++k) means[terms[k]] = -rows[k][0] / rows[k][k];
  return means;
}

centres_by_column cluster_means(const result_table& centres) {
  std::vector<std::string> names;
  std::vector<double> values;
  for (const auto& column : centres.columns) {
    if (!column.starts_with("cluster_")) continue;
    std::ranges::copy(centres.texts("column"), std::back_inserter(names));
    std::ranges::copy(centres.numbers(column), std::back_inserter(values));
  }
  return mean_by_name(names, values);
}

}  // namespace

void store_reader(reader_version reader, program_results& results) {
  results.reader = reader;
  for (auto& one : results.analyses) store_reader(reader, one);
}

std::map<std::string, double> training_centres(const program_results& fitted) {
  if (fitted.program == "glm") return regression_means(fitted);
  if (fitted.program == "kmeans") return cluster_means(fitted.table("centres"));
  if (fitted.program == "fedavg")
    return mean_by_name(option_names(fitted.options, "columns"),
                        fitted.table("scaling").numbers("mean"));
  if (fitted.program == "pca") {
    const auto& table = fitted.table("loadings");
    return mean_by_name(table.texts("column"), table.numbers("mean"));
  }
  if (fitted.program == "boosted_trees") {
    const auto& table = fitted.table("nodes");
    return mean_by_name(table.texts("name"), table.numbers("threshold"));
  }
  return {};
}

}  // namespace starling::programs
