#include "optimizers/datasets/columns/column_table.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "optimizers/core/data/missing_code.hpp"
#include "optimizers/core/data/text_encoding.hpp"
#include "optimizers/datasets/columns/cell_parser.hpp"
#include "optimizers/datasets/columns/column_cache.hpp"
#include "optimizers/datasets/columns/label_reading.hpp"
#include "optimizers/datasets/columns/mapped_source.hpp"
#include "optimizers/datasets/columns/text_source.hpp"
#include "optimizers/datasets/sources/table_sources.hpp"
#include "optimizers/datasets/table/column_choice.hpp"

namespace starling::optimizers {

using messages::failure;
using messages::result;

namespace {

data_error table_error(const std::string& file, const table_fault& fault) {
  return {file, fault.line, fault.expected, fault.found, data_error::place::line, fault.why};
}

data_error table_error(const std::filesystem::path& file, const data_error& error) {
  return table_error(file.string(), {0, error.expected, error.found, error.why});
}

/// The rows of a source that a table has.
struct chosen_rows {
  std::size_t count;
  std::optional<std::vector<std::size_t>> positions{};  ///< None: all.

  chosen_rows(const source_rows& all, bool every_row, const std::vector<bool>& kept)
      : count(all.count) {
    if ((every_row || all.not_data.empty()) && kept.empty()) return;
    auto& chosen = positions.emplace();
    for (std::size_t row = 0, counted = 0; row < all.count; ++row) {
      if (!every_row && std::ranges::binary_search(all.not_data, row)) continue;
      if (kept.empty() || kept.at(counted++)) chosen.push_back(row);
    }
    count = chosen.size();
  }
  std::size_t operator[](std::size_t i) const { return positions ? (*positions)[i] : i; }
};

/// Whether the request takes the column's numbers as they are, without a look at any text.
bool takes_numbers(const typed_column& column, const column_request& request) {
  using kind = typed_column::kind;
  using form = column_request::form;
  const auto numbers = column.numbers();
  return column.labels.empty() && request.levels.empty() && !request.presence_only &&
         request.missing_codes.empty() && numbers.size() == column.size() &&
         (column.what == kind::date ? request.read_as >= form::date
                                    : request.read_as == form::plain) &&
         std::ranges::none_of(numbers, [](double x) { return std::isinf(x); });
}

std::optional<table_fault> read_column(const typed_column& column, const column_request& request,
                                       const column_choice::column& choice, const chosen_rows& rows,
                                       reader_version reader, std::size_t into,
                                       column_values& out) {
  const auto* const coded = request.missing_codes.empty() ? nullptr : column.unconverted.get();
  auto of_cells = request;
  if (coded != nullptr) of_cells.missing_codes.clear();
  cell_parser parser(of_cells, column.decimal, choice, reader);
  auto& cells = out.columns[into];
  if (!column.remark.empty()) {
    out.remarks.push_back(attributed(
        out.causes, {column.assumes_zone ? run_cause::zone_assumed : run_cause{}, request.name},
        "column " + quoted_cell(request.name) + ": " + column.remark));
  }
  if (takes_numbers(column, request)) {
    const bool is_date = column.what == typed_column::kind::date;
    const auto numbers = column.numbers();
    if (!rows.positions && !is_date && parser.factor() == 1) {
      out.views[into] = numbers;
      return std::nullopt;
    }
    cells.resize(rows.count);
    for (std::size_t i = 0; i < rows.count; ++i)
      cells[i] = is_date ? std::floor(numbers[rows[i]]) : numbers[rows[i]] * parser.factor();
    return std::nullopt;
  }
  label_reading labels(column, request, reader);
  std::string buffer;
  cells.reserve(rows.count);
  for (std::size_t i = 0; i < rows.count; ++i) {
    const auto is_code = [&](std::string_view cell) {
      return position_in(request.missing_codes, cell, coded->decimal).has_value();
    };
    const bool is_coded = coded != nullptr && (is_code(coded->stored(rows[i], buffer)) ||
                                               is_code(coded->shown(rows[i], buffer)));
    const auto code = is_coded ? "" : column.stored(rows[i], buffer);
    const auto cell = is_coded ? "" : labels.text_of(code);
    const auto value =
        parser.parse(cell, labels.gives_label(code) ? cell_type::text : type_of_cells(column));
    if (!value) return parser.fault(out.line(i), cell);
    cells.push_back(*value);
  }
  parser.add_remark(out.remarks);
  labels.add_remarks(out);
  return std::nullopt;
}

result<shared_source, data_error> source_of_columns(const std::string& name,
                                                    std::vector<memory_column> columns) {
  const auto source = std::make_shared<stored_source>();
  std::vector<typed_column> typed(columns.size());
  for (std::size_t i = 0; i < columns.size(); ++i) {
    auto& given = columns[i];
    const auto cells = given.numbers.size() + given.texts.size() + given.borrowed.size();
    if (!given.borrowed.empty()) typed[i].borrow(given.borrowed, given.owner);
    if (!given.numbers.empty()) {
      const auto own = std::make_shared<const std::vector<double>>(std::move(given.numbers));
      typed[i].borrow(*own, own);
    }
    for (const auto& text : given.texts) typed[i].add_text(text);
    if (typed[i].size() != typed[0].size() || cells != typed[i].size()) {
      return failure{table_error(
          name, table_fault{0,
                            std::to_string(typed[0].size()) + " numbers or texts in column " +
                                quoted_cell(given.name),
                            std::to_string(typed[i].size())})};
    }
    source->names.push_back(one_spelling(given.name));
  }
  const auto rows = typed.empty() ? 0 : typed[0].size();
  source->all = finished_columns(std::move(typed), rows);
  return shared_source(source);
}

}  // namespace

struct column_table::source {
  source(std::string name, shared_source from, column_choice chosen)
      : file(std::move(name)), cache(std::move(from)), choice(std::move(chosen)) {}

  [[nodiscard]] result<std::pair<const source_rows*, std::vector<shared_column>>, data_error> load(
      const std::vector<std::size_t>& positions, bool are_all = false) const {
    try {
      return cache.load(positions, are_all);
    } catch (const text_fault& error) {
      return failure{table_error(file, error.fault)};
    } catch (const std::runtime_error& error) {
      return failure{table_error(std::filesystem::path(file), source_error(cache.source(), error))};
    }
  }

  std::string file;
  column_cache cache;
  column_choice choice;
  shared_source unmapped;  ///< Null for columns in memory without options.
  starling::dataset::csv options;
  std::vector<std::string> remarks;
};

column_table::column_table(std::shared_ptr<const source> data) : source_(std::move(data)) {
  const auto& columns = source_->choice.columns;
  for (std::size_t i = 0; i < columns.size(); ++i) {
    if (columns[i].type == starling::dataset::column::use::number) factors_[i] = columns[i].factor;
  }
}

result<column_table, data_error> column_table::open(const starling::dataset::csv& options) {
  const auto typed = open_typed_source(options.path, options.encoding);
  if (!typed) return failure{table_error(options.path, typed.error())};
  if (*typed) return from_source(*typed, options);
  auto bytes = read_table_bytes(options.path);
  if (!bytes) return failure{table_error(options.path, bytes.error())};
  return parse(*std::move(bytes), options);
}

result<column_table, data_error> column_table::parse(std::string bytes,
                                                     const starling::dataset::csv& options) {
  const auto typed = typed_source_in(bytes, options.path, options.encoding);
  if (!typed) return failure{table_error(options.path, typed.error())};
  if (*typed) return from_source(*typed, options);
  auto table = open_stored_table(std::move(bytes), options);
  if (!table) return failure{table_error(options.path.string(), table.error())};
  auto dialect = dialect_of(*table, table->options);
  if (!dialect) return failure{table_error(options.path.string(), dialect.error())};
  const bool may_have_total = !table->is_typed;
  return from_source(source_of_text(*std::move(table), *std::move(dialect), may_have_total),
                     options);
}

result<column_table, data_error> column_table::from_source(shared_source from,
                                                           const starling::dataset::csv& options) {
  const auto file = options.path.string();
  shared_source unmapped;
  try {
    unmapped = source_for_reader(from, options.reader);
  } catch (const text_fault& error) {
    return failure{table_error(file, error.fault)};
  } catch (const std::runtime_error& error) {
    return failure{table_error(options.path, source_error(*from, error))};
  }
  from = unmapped;
  try {
    if (options.stored_mapping) {
      from = mapped(std::move(from), *options.stored_mapping);
    } else if (const auto mapping = mapping_file_of(options); !mapping.empty()) {
      from = mapped(std::move(from), read_mapping_file(mapping, options.path));
    }
  } catch (const std::invalid_argument& error) {
    table_fault fault{0, "a valid mapping", std::string("that ") + error.what()};
    if (options.stored_mapping) fault.why = {run_cause::bad_setting, "data.mapping"};
    return failure{table_error(file, fault)};
  }
  auto choice = choose_columns(from->names, {.columns = options.columns});
  if (!choice) return failure{table_error(file, choice.error())};
  auto data = std::make_shared<source>(file, std::move(from), *std::move(choice));
  data->unmapped = std::move(unmapped);
  data->options = options;
  data->remarks = remarks_on_foreign_mappings(options);
  return column_table(std::move(data));
}

reader_version column_table::reader() const {
  return source_->options.reader;
}

result<column_table, data_error> column_table::with_reader(reader_version version) const {
  if (!source_->unmapped || version == reader()) return *this;
  auto options = source_->options;
  options.reader = version;
  auto table = from_source(source_->unmapped, options);
  if (!table) return table;
  table->every_row_ = every_row_;
  if (table->names() == names()) table->kept_ = kept_;
  return table->with_factors(factors());
}

result<column_table, data_error> column_table::from_columns(std::string name,
                                                            std::vector<memory_column> columns) {
  const column_choice all{std::vector<column_choice::column>(columns.size()), std::nullopt};
  auto from = source_of_columns(name, std::move(columns));
  if (!from) return failure{from.error()};
  return column_table(std::make_shared<source>(std::move(name), *std::move(from), all));
}

result<column_table, data_error> column_table::from_mapped_columns(
    std::vector<memory_column> columns, const starling::dataset::csv& options) {
  auto from = source_of_columns(options.path.string(), std::move(columns));
  if (!from) return failure{from.error()};
  return from_source(*std::move(from), options);
}

const std::vector<std::string>& column_table::names() const {
  return origin().names;
}

const typed_source& column_table::origin() const {
  return source_->cache.source();
}

std::map<std::string, float> column_table::factors() const {
  std::map<std::string, float> by_name;
  for (const auto& [position, factor] : factors_) by_name[names()[position]] = factor;
  return by_name;
}

column_table column_table::with_factors(const std::map<std::string, float>& factors) const {
  auto table = *this;
  table.factors_.clear();
  for (const auto& [name, factor] : factors) {
    if (const auto position = find_column(names(), name)) table.factors_[*position] = factor;
  }
  return table;
}

void column_table::prefetch(const std::vector<std::string>& wanted) const {
  std::vector<std::size_t> positions;
  for (const auto& name : wanted) {
    if (const auto position = find_column(names(), name)) positions.push_back(*position);
  }
  static_cast<void>(source_->load(positions, true));
}

result<source_columns, data_error> column_table::typed(
    const std::vector<std::size_t>& positions) const {
  auto loaded = source_->load(positions);
  if (!loaded) return failure{loaded.error()};
  return source_columns{*loaded->first, std::move(loaded->second)};
}

result<column_values, data_error> column_table::read(
    const std::vector<column_request>& requests) const {
  auto values = view(requests);
  if (values) values->copy_views();
  return values;
}

result<column_values, data_error> column_table::view(
    const std::vector<column_request>& requests) const {
  const auto reject = [this](const table_fault& fault) {
    return failure{table_error(source_->file, fault)};
  };
  std::vector<std::size_t> positions;
  for (const auto& request : requests) {
    const auto position = find_column(names(), request.name);
    if (!position) return reject(position.error());
    if (!source_->choice.columns[*position].read)
      return reject({0, "column " + quoted_cell(request.name), "that data.columns leaves it out"});
    positions.push_back(*position);
  }
  const auto loaded = source_->load(positions);
  if (!loaded) return failure{loaded.error()};
  const auto& all = *loaded->first;
  const chosen_rows rows(all, every_row_, kept_);
  column_values out{rows.count, std::vector<std::vector<double>>(requests.size()),
                    origin().remarks};
  out.views.resize(requests.size());
  out.remarks.insert(out.remarks.end(), source_->remarks.begin(), source_->remarks.end());
  if (!every_row_) out.remarks.insert(out.remarks.end(), all.remarks.begin(), all.remarks.end());
  if (!rows.positions) out.lines = all.lines;
  for (std::size_t i = 0; rows.positions && i < rows.count; ++i)
    out.lines.push_back(all.lines.empty() ? rows[i] + 1 : all.lines[rows[i]]);
  for (std::size_t i = 0; i < requests.size(); ++i) {
    const auto& request = requests[i];
    const auto& units = origin().units;
    column_choice::column choice;
    if (const auto factor = factors_.find(positions[i]); factor != factors_.end()) {
      choice = {.type = starling::dataset::column::use::number, .factor = factor->second};
    } else if (request.levels.empty() && positions[i] < units.size() &&
               !units[positions[i]].empty()) {
      out.remarks.push_back(attributed(
          out.causes, {run_cause::units_not_converted, request.name},
          "column " + quoted_cell(request.name) + " is in " + quoted_cell(units[positions[i]]) +
              " and is not converted; if other tables differ, give it a factor in `columns`"));
    }
    if (const auto fault = read_column(*loaded->second[i], request, choice, rows, reader(), i, out))
      return reject(*fault);
    if (request.read_as != column_request::form::plain ||
        has_no_missing_code(request.missing_codes))
      continue;
    if (const auto text = undeclared_missing_code(out.cells(i))) {
      out.remarks.push_back(attributed(out.causes,
                                       {run_cause::undeclared_missing_code, request.name},
                                       "column " + quoted_cell(request.name) + ": " + *text));
    }
  }
  return out;
}

result<std::vector<std::string>, data_error> column_table::texts(const std::string& name) const {
  const auto position = find_column(names(), name);
  if (!position) return failure{table_error(source_->file, position.error())};
  const auto loaded = source_->load({*position});
  if (!loaded) return failure{loaded.error()};
  const chosen_rows rows(*loaded->first, every_row_, kept_);
  std::vector<std::string> cells(rows.count);
  std::string buffer;
  for (std::size_t i = 0; i < rows.count; ++i) cells[i] = loaded->second[0]->shown(rows[i], buffer);
  return cells;
}

column_table column_table::with_every_row() const {
  auto table = *this;
  table.kept_.clear();
  table.every_row_ = true;
  return table;
}

column_table column_table::only_rows(std::vector<bool> kept) const {
  auto table = *this;
  table.kept_ = std::move(kept);
  return table;
}

void column_values::copy_views() {
  for (std::size_t i = 0; i < views.size(); ++i) {
    if (!views[i].empty()) columns[i].assign(views[i].begin(), views[i].end());
  }
  views.clear();
}

std::size_t drop_incomplete_rows(column_values& values) {
  values.copy_views();
  std::vector<unsigned char> incomplete(values.rows);
  for (const auto& column : values.columns) {
    for (std::size_t row = 0; row < values.rows; ++row) {
      if (std::isnan(column[row])) incomplete[row] = 1;
    }
  }
  const auto dropped = static_cast<std::size_t>(std::ranges::count(incomplete, 1));
  if (dropped == 0) return 0;
  for (auto& column : values.columns) {
    std::size_t kept = 0;
    for (std::size_t row = 0; row < values.rows; ++row) {
      if (incomplete[row] == 0) column[kept++] = column[row];
    }
    column.resize(kept);
  }
  values.rows -= dropped;
  return dropped;
}

}  // namespace starling::optimizers
