#pragma once

#include <cstddef>
#include <map>
#include <string>

#include "optimizers/programs/statistics/results.hpp"

namespace starling::programs {

// A site whose cohort is empty, or that has no value of a column, adds zeros to the sums. It tells
// the centre, so that the results do not count it among their `contributors`.

/// By data slot, how many sites have no row in it. By a slot, a line end and a column, how many
/// have rows but no value of that column.
using empty_sites = std::map<std::string, std::size_t>;
using named_outputs = std::map<std::string, optimizers::onnx_tensor>;

/// The counts travel with the centre's outputs, from the run to its report.
void store_empty_sites(const empty_sites& counts, named_outputs& outputs);
[[nodiscard]] empty_sites extract_empty_sites(named_outputs& outputs);

/// Lowers the contributors of each analysis to the sites that have values of its rarest column.
void discount_empty_sites(const empty_sites& counts, std::size_t sites, program_results& results);

}  // namespace starling::programs
