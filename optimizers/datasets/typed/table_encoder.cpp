#include "optimizers/datasets/typed/table_encoder.hpp"

#include <algorithm>
#include <bit>
#include <cmath>
#include <limits>
#include <unordered_map>

#include "optimizers/datasets/columns/cell_parser.hpp"
#include "optimizers/datasets/columns/text_source.hpp"
#include "optimizers/datasets/typed/level_index.hpp"

namespace starling::optimizers {

namespace {

/// What is far from all that was learned from stays finite.
float scaled_cell(double x, const schema_column& column) {
  constexpr double most = std::numeric_limits<float>::max();
  return static_cast<float>(std::clamp((x - column.offset) * column.factor, -most, most));
}

}  // namespace

inline double table_encoder::bound_column::number(std::optional<std::size_t> row) const {
  return row && !numbers.empty() ? numbers[*row] * factor : missing_cell;
}

inline std::uint32_t table_encoder::bound_column::slot(std::optional<std::size_t> row) const {
  const auto code = row && !codes.empty() ? codes[*row] : coded_cells::empty;
  return code == coded_cells::empty ? missing_slot : slots[code];
}

bool table_encoder::bound_column::is_missing(std::optional<std::size_t> row) const {
  return std::isnan(number(row)) && slot(row) == missing_slot;
}

// Part of the model's format. Numbers count as float32, which every format can store.
inline std::uint64_t table_encoder::bound_column::hash(std::size_t row) const {
  if (!codes.empty()) return slot(row) == missing_slot ? 0 : hashes[codes[row]];
  const double x = number(row);
  if (std::isnan(x)) return 0;
  return std::uint64_t{1} +
         std::bit_cast<std::uint32_t>(static_cast<float>(std::clamp(x, -1e38, 1e38)) + 0.0F);
}

messages::result<table_encoder, data_error> table_encoder::of(typed_table& table,
                                                              const typed_schema& schema,
                                                              const std::string& label,
                                                              const column_choice& choice) try {
  table_encoder out(table, schema);
  const auto& names = table.names();
  const column_index index(names);
  const auto truth = index.find(label);
  for (const auto& column : schema.columns) {
    const auto position = column.use == column_use::label ? truth : index.find(column.name);
    const auto bound = [&] {
      return out.bind(column, *position, choice.columns[*position].factor);
    };
    if (column.use == column_use::label && position) {
      out.label_ = bound();
      out.label_name_ = names[*position];
    } else if (column.use == column_use::group) {
      position ? void(out.group_ = bound()) : void(out.absent_group_ = column.name);
    } else if (column.use == column_use::input) {
      if (position && position == truth) {
        throw text_fault({0, "a label that the model does not learn from",
                          quoted_cell(column.name) + ", one of its inputs"});
      }
      const bool is_read = position && choice.columns[*position].read;
      if (!position && !column.may_be_absent)
        throw text_fault(find_column(names, column.name).error());
      if (!is_read)
        out.remarks_.push_back(quoted_cell(column.name) + " is absent, so it counts as missing");
      out.inputs_.push_back(is_read ? bound() : bound_column{&column, column.width()});
    }
  }
  return out;
} catch (const text_fault& error) {
  return messages::failure{table.error(error.fault)};
}

table_encoder::bound_column table_encoder::bind(const schema_column& column, std::size_t position,
                                                float factor) {
  bound_column out{&column, column.width(), widened(factor)};
  auto& cells = table_->cells(position);
  column.type == column_type::category ? bind_levels(cells, out) : bind_numbers(cells, out);
  return out;
}

void table_encoder::bind_levels(column_cells& cells, bound_column& out) {
  constexpr std::size_t shown_max = 3;
  const auto& column = *out.column;
  const auto& coded = cells.coded();
  const level_index levels(column.levels);
  out.codes = coded.codes;
  std::string unknown;
  std::size_t words = 0, rows = 0;
  for (std::size_t i = 0; i < coded.words.size(); ++i) {
    const auto level = levels.find(coded.words[i]);
    const bool is_absent = !level && coded.are_missing[i];
    out.slots.push_back(is_absent
                            ? missing_slot
                            : static_cast<std::uint32_t>(level.value_or(column.levels.size())));
    out.hashes.push_back(
        messages::substream(0, level_key(level ? column.levels[*level] : coded.words[i])));
    if (level || is_absent) continue;
    rows += coded.counts[i];
    if (++words <= shown_max) unknown += (words == 1 ? "" : ", ") + quoted_cell(coded.words[i]);
  }
  if (words == 0 || column.pools_others || column.use == column_use::group) return;
  remarks_.push_back(quoted_cell(column.name) +
                     (column.use == column_use::label ? " has classes that the model does not know"
                                                      : " has words that were not learned from") +
                     ", in " + std::to_string(rows) + (rows == 1 ? " row: " : " rows: ") + unknown +
                     (words > shown_max ? ", …" : ""));
}

void table_encoder::bind_numbers(column_cells& cells, bound_column& out) {
  const auto& column = *out.column;
  const auto name = quoted_cell(column.name);
  const bool is_date = column.type == column_type::date;
  const bool is_ambiguous = is_date && cells.dates().misfits > 0;
  const auto& read = is_date ? cells.dates(column.order) : cells.numbers();
  if (is_ambiguous && read.misfits == 0) {
    remarks_.push_back(name + " is read with the " +
                       (column.order == date_order::day_first ? "day" : "month") +
                       " first, as the dates of training show");
  }
  const auto reject = [&](std::size_t row) {
    throw text_fault(
        {table_->line(row),
         (is_date ? "a date such as 2024-05-17 in column " : "a number in column ") + name,
         quoted_cell(cells.text_at(row)),
         {is_date ? run_cause::not_a_date : run_cause::not_a_number, column.name}});
  };
  if (read.misfits > 0) {
    const auto& words = cells.coded().words;
    if (cells.source().is_guessed && std::ranges::all_of(words, optimizers::is_missing)) return;
    reject(read.first_misfit);
  }
  const bool are_no_numbers =
      (read.has_truth_words && (column.offset != 0 || column.factor != 1)) ||
      (!is_date && cells.source().what == typed_column::kind::date);
  for (std::size_t row = 0; row < read.values.size(); ++row) {
    if (std::isinf(read.values[row]) || (are_no_numbers && !std::isnan(read.values[row])))
      reject(row);
  }
  out.numbers = read.values;
  if (read.unit.empty() || read.unit == column.unit || out.factor != 1) return;
  if (!column.unit.empty()) {
    throw text_fault({0,
                      name + " in " + quoted_cell(column.unit) +
                          ", the unit of training, or its factor in data.columns",
                      quoted_cell(read.unit),
                      {run_cause::other_unit, column.name}});
  }
  remarks_.push_back(name + " is written in " + quoted_cell(read.unit) +
                     ", which is ignored: the model does not record the unit of training. If that "
                     "was another one, convert the column or give its factor in data.columns");
}

void table_encoder::write_inputs(std::optional<std::size_t> row, std::span<float> into) const {
  float* next = into.data();
  for (const auto& one : inputs_) {
    const auto& column = *one.column;
    bool is_absent = false;
    if (column.type == column_type::category) {
      const auto slot = one.slot(row);
      is_absent = slot == missing_slot;
      if (slot < column.levels.size() + (column.pools_others ? 1 : 0)) next[slot] = 1;
    } else {
      const double x = one.number(row);
      is_absent = std::isnan(x);
      *next = scaled_cell(is_absent ? column.fill : x, column);
    }
    next += one.width;
    if (is_absent && column.marks_missing) next[-1] = 1;
  }
}

float table_encoder::target(std::size_t row) const {
  constexpr float unknown = std::numeric_limits<float>::quiet_NaN();
  if (label_.column == nullptr || label_.is_missing(row)) return unknown;
  if (label_.codes.empty()) return scaled_cell(label_.number(row), *label_.column);
  const auto slot = label_.slot(row);
  return slot < label_.column->levels.size() ? static_cast<float>(slot) : unknown;
}

bool table_encoder::is_empty(std::size_t row) const {
  return std::ranges::all_of(inputs_, [row](const auto& one) { return one.is_missing(row); });
}

std::vector<std::uint64_t> table_encoder::row_hashes() const {
  using messages::mix;
  const auto& rule = schema_->split;
  std::vector<std::uint64_t> hashes(table_->rows().size(), rule.key);
  for (const auto& one : inputs_) {
    for (std::size_t row = 0; row < hashes.size(); ++row)
      hashes[row] = mix(hashes[row] ^ one.hash(row));
  }
  std::unordered_map<std::uint64_t, std::uint64_t> copies;
  for (std::size_t row = 0; row < hashes.size(); ++row) {
    auto& hash = hashes[row];
    if (group_.column != nullptr && !group_.is_missing(row)) {
      hash = mix(rule.key ^ group_.hash(row));
    } else if (rule.counts_copies) {
      hash = mix(hash ^ (label_.column == nullptr ? 0 : label_.hash(row)));
      hash = mix(hash ^ copies[hash]++);
    }
  }
  return hashes;
}

row_place table_encoder::place_of(std::size_t row, std::uint64_t hash) const {
  if (std::isnan(target(row))) return row_place::unlabelled;
  const auto& rule = schema_->split;
  const double draw = static_cast<double>(hash >> 11U) * 0x1.0p-53;
  if (draw < rule.test_fraction) return row_place::test;
  return draw < rule.test_fraction + rule.validation_fraction ? row_place::validation
                                                              : row_place::train;
}

}  // namespace starling::optimizers
