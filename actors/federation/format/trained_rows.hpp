#pragma once

#include "actors/federation/format/run_results.hpp"

namespace starling::actors::federation {

/// The label of figures that may be too good, wherever they are shown.
inline constexpr const char* trained_rows_label = "may include trained rows";

/// Whether the site's figures may be of rows that the model was trained on.
bool may_include_trained_rows(const site_result& result);
/// The sites with such figures. If there is one, the pooled figures are such too.
names sites_with_trained_rows(const checked_results& results);

/// Adds the warning that a site before release 0.5.0 did not give for a stored evaluation.
void label_evaluation_of_old_release(site_result& result);

}  // namespace starling::actors::federation
