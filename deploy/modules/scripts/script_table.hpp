#pragma once

#include <string>
#include <vector>

#include "messages/types/run_cause.hpp"
#include "optimizers/data_options.hpp"

namespace starling::deploy {

/// Where a script's table is, and how it is read.
struct table_source {
  dataset::csv options;
  std::vector<std::string> allowed{};  ///< The only columns that the script may get; empty: all.
};

/// A table as a script gets it.
struct script_table {
  std::string bytes;                 ///< See docs/protocols/scripts.md.
  std::vector<std::string> remarks;  ///< For the table's owner; they may quote cells.
  attributions causes;               ///< Of `remarks`.
};

/// Reads the typed columns, with the mapping, the factors, the dictionary and the cohort.
///
/// Throws: std::invalid_argument, with its attribution. The text may quote cells.
script_table read_script_table(const table_source& source);

/// Whether a mapping or a unit factor makes the table differ from its file.
bool is_mapped(const dataset::csv& options);

}  // namespace starling::deploy
