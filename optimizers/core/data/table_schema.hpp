#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/core/data/dataset.hpp"
#include "optimizers/core/data/table_records.hpp"
#include "optimizers/options.hpp"

namespace starling::optimizers {

/// What a site reports beside its schema, so that the sites' tables can be compared.
struct site_summary {
  std::uint64_t rows = 0;  ///< That the means are of; 0 where none are reported.
  /// Shape: inputs + 1, or empty. In the file's units, after a column's factor; the last is of a
  /// real target. Both are 0 for what is no number.
  std::vector<float> means{};
  std::vector<float> deviations{};
  std::vector<std::uint64_t> class_counts{};  ///< Shape: classes, or empty.
  std::vector<std::string> constants{};       ///< As of `site_table`.
  bool label_is_guessed = false;
  reader_version reader{};  ///< Releases up to 0.4.0 do not report it.
};

/// How a table became examples, so that another becomes alike: all that a model has to know of the
/// data that it learned from. It holds no row.
struct table_schema {
  /// Shape: features, what each input holds: "age", the number of a column; "sex=f", 1 where the
  /// column has that word; "age missing", 1 where it has nothing.
  std::vector<std::string> inputs;
  std::size_t unnamed = 0;             ///< How many inputs there are, where none has a name.
  std::string label{};                 ///< Name of the column; empty: unknown.
  std::vector<std::string> classes{};  ///< By number, their names; empty: a real target.
  input_scaling scaling{};
  target_scaling target{};
  /// Only between sites. Without it (an older host, an older checkpoint) no spelling is unified.
  std::optional<site_summary> summary{};
  std::map<std::string, std::string> cell_units{};  ///< As of `data_split`.
  /// Of reader 3. It decides how a table is read, and `inputs` are only names.
  std::shared_ptr<const typed_schema> typed{};
};

/// A table read with another's schema.
struct fitted_table {
  dataset examples;     ///< `targets` are NaN where a row has none, or a class that is not known.
  std::string label{};  ///< The name of the column with the truth; empty: there is none.
  /// Words that no input stands for, and classes that are not known: a line for each column.
  std::vector<std::string> remarks{};
  std::vector<std::size_t> empty_rows{};  ///< Examples in which every input column is missing.
  std::map<std::string, std::string> cell_units{};  ///< As of `data_split`.
  /// With a typed schema, ascending: the labelled rows that its rule puts into the test set.
  std::vector<std::size_t> test_rows{};
};

/// Reads the bytes of a table, unpacked, as `schema` says: an example for each row, in order, also
/// where it has only separators. Its columns may stand in another order,
/// and it may have more of them, and no label. Where the schema does not name the label, a column
/// called label or target is taken for it; inputs without names are all others, in order. `options`
/// tell how it is written; of what they say of columns, units alone count.
///
/// Errors: a column that is missing, or holds something else.
messages::result<fitted_table, data_error> fit_table(std::string bytes, const table_schema& schema,
                                                     const starling::dataset::csv& options);

}  // namespace starling::optimizers
