#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "optimizers/datasets/dictionary/dictionary.hpp"

namespace starling::optimizers {

/// How one variable is made of a site's own column: docs/reference/dictionary.md.
struct mapped_variable {
  std::string name;
  std::string column{};  ///< Empty: the site lacks the variable.
  /// The site's spellings, labels or codes, and what each becomes. An empty text is missing.
  std::vector<std::string> from{};
  std::vector<std::string> to{};
  double factor = 1;
  double offset = 0;   ///< Added after the factor.
  std::string unit{};  ///< After both.
  std::string date{};  ///< The order of a date in the site's texts: "dmy" or "mdy".
};
using table_mapping = std::vector<mapped_variable>;

/// `text` is a map in YAML or JSON, from each variable to its source. Throws: dictionary_error.
table_mapping parse_mapping(const std::string& text);

/// `options.mapping`, or else NAME.mapping.yaml or mapping.yaml beside the table; empty: none.
std::filesystem::path mapping_file_of(const starling::dataset::csv& options);

/// Whether a file with the name of a mapping belongs to another tool. One that looks like an
/// attempt at a mapping, or cannot be read, does not, so that its mistake is reported.
bool is_foreign_mapping(const std::filesystem::path& file);
/// A remark for each file beside the table that `mapping_file_of` has skipped for that reason.
std::vector<std::string> remarks_on_foreign_mappings(const starling::dataset::csv& options);

/// Reads the key `variables` of a file. In a site's file, it is that of the data set at `table`, or
/// else of the only data set that has the key. Throws: std::invalid_argument, with file and line.
table_mapping read_mapping_file(const std::filesystem::path& file,
                                const std::filesystem::path& table);

}  // namespace starling::optimizers
