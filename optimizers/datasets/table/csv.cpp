#include "optimizers/datasets/table/csv.hpp"

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>

#include "optimizers/core/data/input_file.hpp"
#include "optimizers/core/data/table_summary.hpp"
#include "optimizers/datasets/sources/table_sources.hpp"
#include "optimizers/datasets/table/column_choice.hpp"
#include "optimizers/datasets/table/column_roles.hpp"
#include "optimizers/datasets/table/dialect.hpp"
#include "optimizers/datasets/table/spellings.hpp"
#include "optimizers/datasets/table/table_examples.hpp"
#include "optimizers/datasets/table/table_values.hpp"

namespace starling::optimizers {
namespace {

using messages::failure;
using messages::result;

/// A table, and what was found out on the way to it.
struct found_table {
  table_values values;
  column_choice choice;
  std::string way;  ///< "',', header".
  std::vector<std::string> remarks;
  attributions causes;
};

std::string name_of(char separator) {
  if (separator == '\t') return "tabs";
  return separator == ' ' ? "blanks" : std::string("'") + separator + "'";
}

result<found_table, table_fault> read_text(std::string bytes,
                                           const starling::dataset::csv& options) {
  auto decoded = open_table(std::move(bytes), options);
  if (!decoded) return failure{decoded.error()};
  const auto how = dialect_of(*decoded, decoded->options);
  if (!how) return failure{how.error()};
  if (how->names.size() < 2) {
    return failure{table_fault{how->rows.line,
                               "a label column and at least one more; data.separator says what "
                               "parts them",
                               "one column"}};
  }
  auto choice = choose_columns(how->names, options);
  if (!choice) return failure{choice.error()};
  if (!options.derive.empty() && options.label.empty()) {
    return failure{table_fault{0,
                               "data.label, since data.derive adds columns after the last",
                               "none",
                               {run_cause::bad_setting}}};
  }
  for (const auto& name : decoded->categories)
    choice->columns[*find_column(how->names, name)].type = starling::dataset::column::use::text;
  auto values = read_values(decoded->text, *how, *choice);
  if (!values) return failure{values.error()};
  if (values->rows == 0) return failure{table_fault{0, "at least one row", "none"}};
  if (values->rows == 1 && !decoded->names.empty() && !decoded->is_typed) {
    return failure{table_fault{0,
                               "a JSON object for each row, as pandas writes with orient='records'",
                               "a single object"}};
  }
  std::string way = decoded->format.empty() ? name_of(how->separator) : decoded->format;
  if (how->decimal == ',') way += ", decimal comma";
  if (decoded->encoding != "utf-8") way += ", " + decoded->encoding;
  if (decoded->names.empty()) way += how->header ? ", header" : ", no header";
  if (how->header_rows > 1) way += " of " + std::to_string(how->header_rows) + " rows";
  decoded->remarks.insert(decoded->remarks.end(), how->remarks.begin(), how->remarks.end());
  return found_table{*std::move(values), *std::move(choice), std::move(way),
                     std::move(decoded->remarks), std::move(decoded->causes)};
}

data_error error_in(const starling::dataset::csv& options, const table_fault& fault) {
  return {.file = options.path.string(),
          .offset = fault.line,
          .expected = fault.expected,
          .found = fault.found,
          .unit = data_error::place::line,
          .why = fault.why};
}

/// "read leaves.csv: ',', header, 60 rows; learns the 3 classes in 'kind' from 3 inputs".
std::string summary(const found_table& table, const column_roles& roles,
                    const starling::dataset::csv& options, const dataset& train) {
  const std::string label = "'" + table.values.columns[roles.label].name + "'";
  const auto classes =
      train.classes == 1 ? "one class" : std::to_string(train.classes) + " classes";
  return "read " + options.path.filename().string() + ": " + table.way + ", " +
         std::to_string(table.values.rows) + " rows; learns the " +
         (options.regression ? "numbers" : classes) + " in " + label + " from " +
         std::to_string(train.features) + (train.features == 1 ? " input" : " inputs");
}

table_summary summary_of_roles(const table_values& table, const column_roles& roles,
                               const starling::dataset::csv& options, std::size_t classes) {
  table_summary out{options.path.filename().string()};
  for (std::size_t i = 0; i < table.columns.size(); ++i) {
    const auto& column = table.columns[i];
    const bool is_label = i == roles.label;
    const bool has_levels = is_label ? classes > 0 : column.words;
    out.columns.push_back({column.name, has_levels ? column_type::category : column_type::number,
                           roles.uses[i], is_label ? classes : column.book.words().size(), false,
                           column.filled < table.rows, column.unit});
  }
  return out;
}

result<site_table, data_error> read_table_part(std::string bytes,
                                               const starling::dataset::csv& options,
                                               std::uint64_t seed, table_scope scope) {
  const auto refuse = [&options](const table_fault& fault) {
    return failure{error_in(options, fault)};
  };
  if (options.reader == reader_version::v3)
    return refuse({0, "reader 1 or 2 for this function; `load` has reader 3", "reader 3"});
  auto table = read_text(std::move(bytes), options);
  if (!table) return refuse(table.error());
  auto merged = merge_spellings(table->values, !options.verbatim);
  auto roles = assign_roles(table->values, table->choice, options.regression, scope);
  if (!roles) return refuse(roles.error());
  auto out = make_examples(table->values, *roles, options, seed);
  if (!out) return failure{out.error()};
  std::ranges::move(table->remarks, std::back_inserter(roles->remarks));
  std::ranges::move(merged, std::back_inserter(roles->remarks));
  roles->remarks.insert(roles->remarks.begin(), summary(*table, *roles, options, *out->train));
  out->causes.merge(table->causes);
  out->remarks.insert(out->remarks.begin(), roles->remarks.begin(), roles->remarks.end());
  out->table = std::make_shared<const table_summary>(
      summary_of_roles(table->values, *roles, options, out->train->classes));
  return site_table{*std::move(out), std::move(roles->constants), !table->choice.label,
                    has_total_row(table->values, *roles, options)};
}

}  // namespace

result<data_split, data_error> read_csv(std::string bytes, const starling::dataset::csv& options,
                                        std::uint64_t seed) {
  auto read = read_table_part(std::move(bytes), options, seed, table_scope::whole);
  if (!read) return failure{read.error()};
  return std::move(read->examples);
}

result<site_table, data_error> read_site_table(std::string bytes,
                                               const starling::dataset::csv& options,
                                               std::uint64_t seed) {
  const auto scope = options.verbatim ? table_scope::whole : table_scope::site;
  return read_table_part(std::move(bytes), options, seed, scope);
}

result<data_split, data_error> load_csv(const starling::dataset::csv& options, std::uint64_t seed) {
  const auto refuse = [&options](const data_error& e) {
    return failure{error_in(options, {0, e.expected, e.found, e.why})};
  };
  auto bytes = read_table_bytes(options.path, options.reader);
  if (!bytes) return refuse(bytes.error());
  return read_csv(*std::move(bytes), options, seed);
}

}  // namespace starling::optimizers
