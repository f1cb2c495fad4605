#include "optimizers/datasets/typed/typed_table.hpp"

#include <algorithm>
#include <unordered_map>
#include <utility>

#include "optimizers/core/data/input_file.hpp"
#include "optimizers/datasets/dictionary/mapping.hpp"
#include "optimizers/datasets/sources/table_sources.hpp"

namespace starling::optimizers {

namespace {

data_error error_in_table(const starling::dataset::csv& options, const table_fault& fault) {
  return {options.path.string(),   fault.line, fault.expected, fault.found,
          data_error::place::line, fault.why};
}

}  // namespace

messages::result<typed_table, data_error> typed_table::open(const starling::dataset::csv& options,
                                                            std::optional<std::string> bytes) {
  auto unscaled = options;
  unscaled.columns.clear();
  // The text that stands for a query or a folder has lost its types.
  if (bytes && are_converted_rows(*bytes)) bytes.reset();
  const auto in_memory = [&] {
    return options.mapping.empty()
               ? column_table::from_columns(options.path, *options.in_memory)
               : column_table::from_mapped_columns(*options.in_memory, unscaled);
  };
  const auto table = options.in_memory ? in_memory()
                     : bytes           ? column_table::parse(*std::move(bytes), unscaled)
                                       : column_table::open(unscaled);
  if (!table) return messages::failure{table.error()};
  auto source = prepare_columns(*table, options);
  if (!source) return messages::failure{error_in_table(options, source.error())};
  if (!options.in_memory) {
    for (auto& remark : remarks_on_foreign_mappings(options))
      source->remarks.push_back(std::move(remark));
  }
  auto format = options.in_memory ? "columns in memory" : table->origin().format;
  if (table->origin().decimal == ',') format += ", decimal comma";
  typed_table out(options, *std::move(source), std::move(format));
  if (options.person.empty()) return out;
  const auto person = find_column(out.names(), options.person);
  if (!person) return messages::failure{out.error(person.error())};
  return out;
}

typed_table::typed_table(starling::dataset::csv options, prepared_columns source,
                         std::string format)
    : options_(std::move(options)),
      source_(std::move(source)),
      names_(source_.names),
      format_(std::move(format)) {
  const auto& all = source_.all.rows;
  rows_.reserve(all.count);
  for (std::uint32_t row = 0; row < all.count; ++row) {
    if (!std::ranges::binary_search(all.not_data, row) &&
        !std::ranges::binary_search(all.excluded, row))
      rows_.push_back(row);
  }
  cells_.reserve(names_.size());
  std::unordered_map<std::string, std::size_t> earlier;
  for (std::size_t i = 0; i < names_.size(); ++i) {
    if (names_[i].empty()) names_[i] = std::to_string(i + 1);
    if (const auto copies = earlier[names_[i]]++; copies > 0)
      names_[i] += '.' + std::to_string(copies);
    cells_.emplace_back(source_.all.columns[i], rows_);
  }
}

std::uint64_t typed_table::line(std::size_t row) const {
  const auto& lines = source_.all.rows.lines;
  return lines.empty() ? rows_[row] + 1 : lines[rows_[row]];
}

std::optional<data_error> typed_table::size_error(std::uint64_t examples,
                                                  std::uint64_t inputs) const {
  const auto numbers = examples * inputs;
  if (numbers <= elements_max)
    return memory_error(options_.path.string(), (numbers + examples) * sizeof(float));
  return error(
      {0, "at most " + std::to_string(elements_max) + " numbers, those for categories among them",
       std::to_string(numbers)});
}

messages::result<column_choice, table_fault> typed_table::choice(bool is_site) const {
  starling::dataset::csv said{.label = options_.label, .columns = options_.columns};
  const column_index index(names_);
  std::erase_if(said.columns, [&](const auto& one) {
    return is_site && one.what == starling::dataset::column::use::drop && one.name != "*" &&
           !index.find(one.name);
  });
  return choose_columns(names_, said);
}

data_error typed_table::error(const table_fault& fault) const {
  return error_in_table(options_, fault);
}

}  // namespace starling::optimizers
