#include "optimizers/datasets/sources/typed_source.hpp"

#include <algorithm>
#include <numeric>
#include <stdexcept>
#include <utility>

#include "optimizers/core/data/typed_number.hpp"

namespace starling::optimizers {

namespace {

/// Whether each value has a label. If only some have, a remark names one of them.
bool is_fully_labelled(const typed_column& column, const std::string& name,
                       std::vector<std::string>& remarks) {
  std::string buffer, example;
  bool all = !column.labels.empty();
  for (std::size_t row = 0; row < column.size() && !column.labels.empty(); ++row) {
    const auto code = column.stored(row, buffer);
    const auto label = column.labels.find(code);
    all = all && (code.empty() || label != column.labels.end());
    if (example.empty() && label != column.labels.end())
      example = label->first + " ('" + label->second + "')";
  }
  if (!all && !example.empty())
    remarks.push_back("'" + name + "' is read without its labels, which do not tell all its " +
                      "values apart; " + example + " is not declared as missing");
  return all;
}

}  // namespace

shared_source source_for_reader(const shared_source& source, reader_version reader) {
  const auto other = source->with_reader(or_latest(reader));
  return other ? other : source;
}

source_columns stored_source::read(const std::vector<std::size_t>& positions) const {
  source_columns chosen{all.rows};
  for (const auto position : positions) chosen.columns.push_back(all.columns.at(position));
  return chosen;
}

source_columns finished_columns(std::vector<typed_column> columns, std::size_t rows) {
  source_columns out{{rows}};
  for (auto& column : columns) {
    if (column.size() != rows) throw std::runtime_error("its columns differ in length");
    column.finish();
    out.columns.push_back(std::make_shared<const typed_column>(std::move(column)));
  }
  return out;
}

std::vector<std::size_t> first_positions(std::size_t count) {
  std::vector<std::size_t> positions(count);
  std::iota(positions.begin(), positions.end(), std::size_t{0});
  return positions;
}

converted_table as_text(const std::vector<std::string>& names, const source_columns& table,
                        char decimal) {
  converted_table out{.text = {}, .format = {}, .names = names};
  std::vector<bool> labelled(names.size());
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (!table.columns[i]) continue;
    const auto& column = *table.columns[i];
    if (!column.remark.empty()) out.remarks.push_back("'" + names[i] + "': " + column.remark);
    labelled[i] = is_fully_labelled(column, names[i], out.remarks);
  }
  const auto& rows = table.rows;
  std::vector<std::string> fields(names.size());
  std::string buffer;
  for (std::size_t row = 0, line = 1; row < rows.count; ++row, ++line) {
    for (; !rows.lines.empty() && line < rows.lines[row]; ++line) out.text += '\n';
    if (std::ranges::binary_search(rows.excluded, row)) {
      out.text += '\n';
      continue;
    }
    const bool is_data = !std::ranges::binary_search(rows.not_data, row);
    for (std::size_t i = 0; i < fields.size(); ++i) {
      const auto* column = table.columns[i].get();
      fields[i] = !is_data || column == nullptr ? std::string_view()
                  : labelled[i]                 ? column->shown(row, buffer)
                                                : column->stored(row, buffer);
      if (column != nullptr && column->decimal != decimal && read_float64(fields[i], '.'))
        std::ranges::replace(fields[i], '.', decimal);
    }
    append_record(out.text, fields);
  }
  return out;
}

}  // namespace starling::optimizers
