#include "optimizers/datasets/columns/prepared_table.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "messages/types/attributed_error.hpp"
#include "optimizers/datasets/columns/cohort.hpp"
#include "optimizers/datasets/columns/table_check.hpp"
#include "optimizers/datasets/columns/text_source.hpp"
#include "optimizers/datasets/table/column_choice.hpp"

namespace starling::optimizers {

namespace {

template <class Value>
Value without_fault(messages::result<Value, data_error> read) {
  if (read) return *std::move(read);
  const auto& error = read.error();
  throw text_fault({error.offset, error.expected, error.found, error.why});
}

class table_preparer {
 public:
  explicit table_preparer(column_table table)
      : table_(std::move(table)),
        names_(table_.names()),
        all_(without_fault(table_.typed(first_positions(names_.size())))) {
    out_.remarks = table_.origin().remarks;
    out_.remarks.insert(out_.remarks.end(), all_.rows.remarks.begin(), all_.rows.remarks.end());
  }

  prepared_columns run(const starling::dataset::csv& options) && {
    smallest_cell_ = options.smallest_cell;
    declare(options.variables);
    derive(options);
    if (!options.where.empty()) select_rows(options);
    out_.names = std::move(names_);
    out_.all = std::move(all_);
    return std::move(out_);
  }

 private:
  void declare(const dictionary& variables) {
    using kind = starling::dataset::variable::kind;
    for (const auto& one : without_fault(check_table(table_, variables))) {
      if (!one.is_warning())
        throw text_fault({0, "the variables of data.variables", "that " + one.text, one.why});
      // A few rows are a small cell, which stays at the site.
      const bool may_leave = one.rows >= smallest_cell_;
      out_.remarks.push_back(may_leave ? attributed(out_.causes, one.why, one.text) : one.text);
    }
    for (const auto& one : variables) {
      if (one.type == kind::text || (one.type == kind::date && one.missing.empty())) continue;
      auto request = request_for(one);
      request.lenient = true;  // only for the rows that are no data
      replace(one.name, without_fault(table_.with_every_row().view({request})).cells(0), one.levels,
              one.type == kind::date);
      if (one.type == kind::category) out_.categories.push_back(one.name);
    }
  }

  void derive(const starling::dataset::csv& options) {
    std::vector<std::string> definitions;
    std::vector<column_request> requests;
    for (const auto& one : options.derive) {
      definitions.insert(definitions.end(), {one.name, one.expression});
      requests.push_back({one.name, parse_row_expression(one.expression).texts()});
    }
    if (requests.empty()) return;
    cohort_reading reading;
    const auto read = read_cohort(cohort::parse("", definitions, missing_codes(options)), table_,
                                  requests, reading);
    for (std::size_t i = 0; i < requests.size(); ++i) {
      auto cells = read.columns[i];
      for (const auto row : all_.rows.not_data)
        cells.insert(cells.begin() + static_cast<std::ptrdiff_t>(row), NAN);
      replace(requests[i].name, cells, requests[i].levels, false);
    }
    for (const auto& [text, why] : read.causes)
      out_.remarks.push_back(attributed(out_.causes, why, text));
  }

  static std::vector<std::string> missing_codes(const starling::dataset::csv& options) {
    std::vector<std::string> codes;
    for (const auto& one : options.variables) {
      for (const auto& code : one.missing) codes.insert(codes.end(), {one.name, code});
    }
    return codes;
  }

  /// The condition sees the common units, so that it means the same at every site.
  void select_rows(const starling::dataset::csv& options) try {
    std::map<std::string, float> factors;
    for (const auto& column : options.columns) {
      if (column.factor != 1) factors[column.name] = column.factor;
    }
    std::vector<double> kept;
    cohort_reading reading;
    reading.inspect = [&kept](const std::string&, std::span<const double> values) {
      kept.assign(values.begin(), values.end());
    };
    const auto definition = cohort::parse(options.where, {}, missing_codes(options));
    if (definition.names_site()) throw std::invalid_argument("only statistics have site()");
    const auto read = read_cohort(definition, table_.with_factors(factors), {}, reading);
    const auto excluded = reading.excluded_lines.size();
    if (read.rows < std::max<std::size_t>(1, options.smallest_cell) ||
        (excluded > 0 && excluded < options.smallest_cell)) {
      throw text_fault(
          {0,
           "a data.where that keeps enough rows, and excludes none or enough",
           std::to_string(read.rows) + " of " + std::to_string(kept.size()) + " rows kept",
           {run_cause::small_cell, "data.where"}});
    }
    for (const auto& [text, why] : read.causes)
      out_.remarks.push_back(attributed(out_.causes, why, text));
    out_.remarks.push_back("data.where keeps " + std::to_string(read.rows) + " of " +
                           std::to_string(kept.size()) + " rows");
    auto& rows = all_.rows;
    for (std::size_t row = 0, next = 0; row < rows.count; ++row) {
      if (!std::ranges::binary_search(rows.not_data, row) && kept.at(next++) == 0)
        rows.excluded.push_back(row);
    }
  } catch (const std::invalid_argument& error) {
    throw text_fault({0, "a data.where that fits the table",
                      std::string("an error: ") + error.what(),
                      attribution_of(error, run_cause::bad_setting)});
  }

  /// `cells` are numbers, or positions in `levels`.
  void replace(const std::string& name, std::span<const double> cells,
               const std::vector<std::string>& levels, bool are_dates) {
    typed_column column;
    if (are_dates) column.what = typed_column::kind::date;
    for (const double x : cells)
      levels.empty() || std::isnan(x) ? column.add(x)
                                      : column.add_text(levels[static_cast<std::size_t>(x)]);
    const auto found = find_column(names_, name);
    if (!found) {
      names_.push_back(name);
      all_.columns.emplace_back();
    }
    all_.columns[found ? *found : names_.size() - 1] =
        std::make_shared<const typed_column>(std::move(column));
  }

  column_table table_;
  std::vector<std::string> names_;
  source_columns all_;
  std::size_t smallest_cell_ = 0;
  prepared_columns out_;
};

}  // namespace

messages::result<table_text, table_fault> prepare_table(table_text stored,
                                                        const table_dialect* dialect) try {
  auto options = stored.options;
  auto unscaled = options;  // the readers of training apply `columns` themselves
  unscaled.columns.clear();
  const auto table = without_fault(
      dialect != nullptr
          ? column_table::from_source(source_of_text(std::move(stored), *dialect, false), unscaled)
          : column_table::parse(std::move(stored.text), unscaled));
  auto prepared = prepare_columns(table, options);
  if (!prepared) return messages::failure{prepared.error()};
  options.separator = ',';
  options.decimal = table.origin().decimal;
  auto text = as_text(prepared->names, prepared->all, options.decimal);
  prepared->remarks.insert(prepared->remarks.end(), text.remarks.begin(), text.remarks.end());
  return table_text{std::move(text.text),
                    "utf-8",
                    std::move(options),
                    table.origin().format,
                    std::move(text.names),
                    std::move(prepared->remarks),
                    true,
                    std::move(prepared->categories),
                    std::move(prepared->causes)};
} catch (const text_fault& error) {
  return messages::failure{error.fault};
} catch (const std::runtime_error& error) {
  return messages::failure{
      table_fault{0, "a table within the limits", std::string("an error: ") + error.what()}};
}

messages::result<prepared_columns, table_fault> prepare_columns(
    column_table table, const starling::dataset::csv& options) try {
  return table_preparer(std::move(table)).run(options);
} catch (const text_fault& error) {
  return messages::failure{error.fault};
} catch (const std::exception& error) {
  return messages::failure{table_fault{0, "a table with the columns of data.derive",
                                       std::string("an error: ") + error.what(),
                                       attribution_of(error, run_cause::bad_data)}};
}

}  // namespace starling::optimizers
