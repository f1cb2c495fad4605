#pragma once

#include "optimizers/programs/recorder/graph.hpp"
#include "optimizers/programs/statistics/results.hpp"

namespace starling::programs {

// Sites that sit out one analysis: docs/reference/programs/disclosure.md.

/// `--sit-out`, `--sit-out-share` and `--total-cell`.
std::vector<option_description> with_small_site_options(std::vector<option_description> own);

/// What a site would do to an analysis's tables, as a scalar. Each argument is 0 unless it would.
value inexactness(const value& withholds, const value& merges);

/// Records which sites take part, and returns each site's own answer. Of those that would withhold
/// cells, and then of those that would merge bins, the smallest sit out, up to a share of the rows.
value sites_taking_part(graph& g, const bundled_options& options,
                        const std::function<value()>& record_inexactness);

/// Records an analysis that begins again without a site that withdraws after its first sums.
void record_until_sites_stay(graph& g, const std::function<void()>& records);

/// Adds the facts and warnings on the sites behind the results, and returns those that sat out. It
/// sets the failure if a site has withdrawn that the analysis needs.
std::vector<std::string> report_sites(const program_outputs& outputs, program_results& results);

}  // namespace starling::programs
