#pragma once

#include <string>
#include <utility>
#include <vector>

#include "optimizers/programs/statistics/results.hpp"

// The results of a federated program for people. `programs::results_of` makes them from a run.

namespace starling::deploy {

/// The facts and tables for a terminal, without the warnings and the failure.
std::string results_text(const programs::program_results& results);

/// The facts and tables as they are printed, each with a title. A table's first row is its head.
std::vector<std::pair<std::string, std::vector<std::vector<std::string>>>> results_tables(
    const programs::program_results& results);

/// One self-contained page, with a forest plot, survival curves or histograms where they apply.
std::string results_page(const programs::program_results& results);

/// The names and contents of the files of a report directory: results.json, a CSV file for each
/// table, and report.html.
std::vector<std::pair<std::string, std::string>> results_files(
    const programs::program_results& results);

}  // namespace starling::deploy
