#pragma once

#include <map>
#include <string>

#include "optimizers/programs/statistics/results.hpp"

namespace starling::programs {

/// Records it in the results and their analyses.
void store_reader(reader_version reader, program_results& results);

/// By column: a mean of the values that the model was fitted on, as far as its results show one.
/// Throws: std::invalid_argument for damaged results.
std::map<std::string, double> training_centres(const program_results& fitted);

}  // namespace starling::programs
