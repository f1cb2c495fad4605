#pragma once

#include <map>
#include <string>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/core/data/table_schema.hpp"
#include "optimizers/options.hpp"

namespace starling::optimizers {

/// By column name: what its numbers are multiplied by before anything else. No factor is 1.
using column_factors = std::map<std::string, float>;

/// As the name of a site: the rows are in the model's own terms, and need no site's mapping.
inline constexpr const char* common_site = "common";

/// The unit conversions of a training run.
struct unit_factors {
  column_factors common{};  ///< From `data.columns`.
  /// By host with a table of its own: all factors that apply there, the common ones included.
  std::map<std::string, column_factors> sites{};
  std::string own_site{};   ///< The host that wrote the model; empty: one process had all sites.
  bool needs_site = false;  ///< A federation's model: its folder cannot tell a site by its rows.

  /// Those of `own_site`, or else the common ones.
  [[nodiscard]] const column_factors& by_default() const;
  /// Whether it matters which site a table comes from.
  [[nodiscard]] bool differ_by_site() const;
};

/// The factors of `table.columns`, under the column names of `train`. As in the table reader, the
/// last entry for a column counts.
column_factors factors_of_table(const starling::dataset::csv& table, const dataset& train);

/// Removes the columns that a model of a table does not read. A site states the units of its whole
/// table, whatever the model.
void erase_unused_columns(std::vector<starling::dataset::column>& columns,
                          const table_schema& schema);

/// The factors of `site` (empty: the default), with those of `overrides` in their place.
///
/// Errors: a site or a column that the model does not have.
messages::result<column_factors, std::string> choose_factors(
    const unit_factors& units, const table_schema& schema, const std::string& site,
    const std::vector<starling::dataset::column>& overrides = {});

/// Shape: one factor for each input; empty where none has one.
///
/// Errors: a column that is known only by its position in a site's table.
messages::result<std::vector<float>, std::string> factors_by_input(const column_factors& factors,
                                                                   const table_schema& schema);

/// What replaces a missing number at `input`: the median of training, or else the scaling's offset.
float missing_value(const input_scaling& scaling, std::size_t input);

/// Does to raw inputs what training did to a table's: unit factors, missing values, scaling.
/// `factors`: from `factors_by_input`.
void preprocess_inputs(const table_schema& schema, const std::vector<float>& factors,
                       dataset& examples);

/// "sugar × 0.0555, weight × 0.4536", or "no unit factors".
std::string describe_factors(const column_factors& factors);
/// "north, west: no unit factors; south: sugar × 0.0555".
std::string describe_sites(const unit_factors& units);

/// One sentence for each column whose cells name another unit than in training.
std::vector<std::string> cell_unit_warnings(const table_schema& trained, const data_split& data);

}  // namespace starling::optimizers
