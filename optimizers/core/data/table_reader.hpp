#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "messages/types/result.hpp"
#include "messages/types/run_cause.hpp"
#include "optimizers/data_options.hpp"

// How stored files record a `reader_version`, and how it is found for those that do not.

namespace starling::optimizers {

/// The key in a model's metadata, in results, and in the notes of a checkpoint or a program.
inline constexpr const char* reader_key = "table_reader";

/// "auto", "1", "2" or "3".
std::string reader_text(reader_version version);
/// Errors: one sentence, for any other text.
messages::result<reader_version, std::string> parse_reader(std::string_view text);

/// Unspecified for data that are not a table.
reader_version reader_of(const starling::dataset::options& data);
/// Does nothing to data that are not a table.
void set_reader(starling::dataset::options& data, reader_version version);

/// Whether they differ by no more than the rounding of a 32-bit float. NaN equals NaN.
bool are_same_values(std::span<const double> a, std::span<const double> b);

/// A column whose values depend on the reader.
struct reader_difference {
  std::string column;
  std::vector<double> v1;
  std::vector<double> v2;
  double training_centre;  ///< A mean of the values that a model was fitted on; NaN: unknown.
};

/// The reader that made a model's inputs, if some column shows it and none shows the other. A
/// column shows it if ten or more values surround the training centre and have its order of
/// magnitude, while those of the other reader do not overlap them or are a thousand times larger or
/// smaller.
reader_version infer_reader(std::span<const reader_difference> differences);

/// "column 'NAME'", or "the table" for an empty name.
std::string column_or_table(const std::string& column);
/// `stored`: "the model". `column`: one that the readers differ in; empty: the table's layout.
std::string unknown_reader_error(const std::string& stored, const std::string& column);
inline attribution unknown_reader_cause() {
  return {run_cause::bad_setting, "data.reader"};
}
std::string other_reader_error(const std::string& host, reader_version theirs,
                               const std::string& column);
std::string inferred_reader_remark(reader_version version, const std::string& column);
/// Empty unless both are specified, and differ.
std::string ignored_reader_warning(reader_version recorded, reader_version given);

}  // namespace starling::optimizers
