#include "optimizers/datasets/table/dialect.hpp"

#include <algorithm>
#include <cmath>
#include <optional>
#include <set>
#include <span>
#include <utility>

#include "optimizers/core/data/text_encoding.hpp"
#include "optimizers/core/data/typed_number.hpp"
#include "optimizers/datasets/dictionary/mapping.hpp"
#include "optimizers/datasets/formats/json_lines.hpp"
#include "optimizers/datasets/formats/xlsx.hpp"
#include "optimizers/datasets/sources/table_sources.hpp"
#include "optimizers/datasets/table/left_out_rows.hpp"
#include "optimizers/datasets/table/separator.hpp"
#include "optimizers/registry.hpp"

namespace starling::optimizers {
namespace {

using messages::failure;
using messages::result;
using record = table_sample::record;

std::optional<float> number_in(const std::string& field) {
  const auto point = read_number(field, '.');
  return point ? point : read_number(field, ',');
}

/// Takes the line `sep=;` off the front, which tells a spreadsheet the separator; 0 without one.
char take_separator_line(std::string_view text, table_place& at) {
  const auto line = text.substr(0, text.find_first_of("\r\n"));
  const bool quoted = line.starts_with('"') && line.ends_with('"') && line.size() > 1;
  const auto said = quoted ? line.substr(1, line.size() - 2) : line;
  if (said.size() != 5 || !(said.starts_with("sep=") || said.starts_with("SEP="))) return '\0';
  at = {line.size(), 1};
  return said[4];
}

/// Lines above a table: a title, a date, notes. They fill one field, or begin with #.
bool is_title(const record& r, std::size_t width) {
  if (r.fields.size() == width) return width > 2 && r.filled() < 2;
  return r.filled() < 2 || r.fields[0].starts_with('#');
}

/// What the first record is, by the columns below it.
struct evidence {
  std::size_t names = 0;     ///< Words above numbers.
  std::size_t data = 0;      ///< Numbers above numbers.
  std::size_t repeated = 0;  ///< Words that stand in their column again.
  std::size_t words = 0;     ///< Other words above words.
};

/// 0, 1, 2 or 2019, 2020, 2021: columns that were numbered, or have a year each.
bool is_counted(const record& first) {
  std::optional<float> last;
  std::size_t steps = 0;
  for (const auto& field : first.fields) {
    const auto number = number_in(field);
    if (!number) continue;
    if (*number != std::floor(*number) || (last && *number != *last + 1)) return false;
    steps += last ? 1 : 0;
    last = number;
  }
  return steps > 1;
}

evidence weigh(std::span<const record> records) {
  evidence out;
  const auto& first = records[0];
  const bool counted = is_counted(first);
  for (std::size_t i = 0; i < first.fields.size(); ++i) {
    std::size_t numbers = 0;
    std::size_t words = 0;
    bool repeated = false;
    for (const auto& below : records.subspan(1)) {
      if (i >= below.fields.size() || is_missing(below.fields[i])) continue;
      ++(number_in(below.fields[i]) ? numbers : words);
      repeated = repeated || below.fields[i] == first.fields[i];
    }
    if (is_missing(first.fields[i])) continue;
    const bool is_number = number_in(first.fields[i]).has_value();
    if (numbers > words) {
      ++(is_number && !counted ? out.data : out.names);
    } else {
      ++(repeated ? out.repeated : out.words);
    }
  }
  return out;
}

/// Whether the first record names the columns.
result<bool, table_fault> find_header(std::span<const record> records) {
  const auto seen = weigh(records);
  if (seen.names > 0 && seen.data > 0) {
    return failure{table_fault{records[0].place.line,
                               "either names or data; data.header says which it is",
                               "words and numbers above columns of numbers"}};
  }
  if (records.size() == 1) {
    return !std::ranges::any_of(records[0].fields,
                                [](const auto& f) { return number_in(f).has_value(); });
  }
  return seen.names > 0 || (seen.data == 0 && seen.repeated == 0);
}

/// The first number that shows it, wherever it is.
result<char, table_fault> find_decimal(std::string_view text, const table_dialect& how) {
  // Between commas a comma needs quotes.
  if (how.separator == ',' && text.find('"') == std::string_view::npos) return '.';
  if (text.find(',') == std::string_view::npos && text.find('.') == std::string_view::npos) {
    return '.';
  }
  std::optional<table_fault> unclear;
  table_records records(text, how.separator, how.rows);
  for (;;) {
    const auto more = records.next();
    if (!more) return failure{more.error()};
    if (!*more) break;
    for (std::size_t i = 0; i < records.columns(); ++i) {
      const auto field = records.field(i);
      const auto seen = decimal_in(field);
      if (seen == decimal_sign::point) return '.';
      if (seen == decimal_sign::comma) return ',';
      const bool usual = how.separator == ',' && field.find(',') == std::string_view::npos;
      if (seen == decimal_sign::none || usual || unclear) continue;
      unclear = table_fault{records.line(),
                            "a number that shows whether a comma stands before fractions or "
                            "between thousands; or set data.decimal to point or comma",
                            "'" + std::string(field) + "' and no clearer one"};
    }
  }
  if (unclear) return failure{*std::move(unclear)};
  return '.';
}

/// R leaves out the name of the first column, which has those of the rows. Where the column too
/// many is empty instead, the lines end in a separator.
bool lacks_a_name(std::span<const record> records, std::size_t width) {
  return records.size() > 1 && records[0].fields.size() + 1 == width &&
         std::ranges::any_of(records.subspan(1), [width](const record& r) {
           return r.fields.size() == width && !r.fields.back().empty();
         });
}

/// Whether a row has a bound such as ">89", or an identifier like that of the next row.
bool has_data_words(const record& row, const record& next) {
  const auto stem = [](const std::string& word) {
    return word.substr(0, word.find_last_not_of("0123456789") + 1);
  };
  for (std::size_t i = 0; i < row.fields.size(); ++i) {
    const auto& word = row.fields[i];
    const auto number = word.find_first_not_of("<>=~≤≥ ");
    if (number > 0 && number != word.npos && number_in(word.substr(number))) return true;
    if (!stem(word).empty() && stem(word) != word && i < next.fields.size() &&
        stem(word) == stem(next.fields[i]))
      return true;
  }
  return false;
}

/// How many rows stand above the data, the first of which is a header: below it there may be one
/// of units, or of further names.
std::size_t count_header_rows(std::span<const record> records) {
  std::size_t rows = 1;
  for (; rows + 1 < records.size(); ++rows) {
    const auto seen = weigh(records.subspan(rows));
    const bool one_slip = seen.names == 1 && seen.words > 0;
    if (seen.names == 0 || seen.data > 0 || seen.repeated > 0 || one_slip) break;
    if (has_data_words(records[rows], records[rows + 1])) break;
  }
  return rows;
}

/// The row of a header that tells the columns apart best.
const record& row_of_names(std::span<const record> header) {
  const auto different = [](const record& row) {
    std::set<std::string_view> names(row.fields.begin(), row.fields.end());
    names.erase("");
    return names.size();
  };
  return *std::ranges::max_element(header, {}, different);
}

/// Accounts for the rows above the data, other than that of the names.
void note_upper_rows(std::span<const record> titles, std::span<const record> header,
                     table_dialect& out) {
  std::vector<std::uint64_t> lines;
  for (const auto& row : titles) lines.push_back(row.place.line);
  if (!lines.empty()) out.remarks.push_back("left out: " + lines_text(lines) + ", above the table");
  for (const auto& row : header) {
    if (&row == &row_of_names(header)) continue;
    if (&row > &row_of_names(header)) out.units = row.fields;
    out.remarks.push_back("left out: line " + std::to_string(row.place.line) +
                          ", which is taken for a part of the header, such as units");
  }
}

std::vector<std::string> names_in(const record& first, bool header, bool one_more) {
  std::vector<std::string> names = first.fields;
  if (one_more) names.insert(names.begin(), "");
  for (std::size_t i = 0; i < names.size(); ++i) {
    names[i] = header ? one_spelling(names[i]) : std::to_string(i + 1);
  }
  return names;
}

result<table_text, table_fault> text_of_converted(result<converted_table, data_error> converted,
                                                  std::string encoding,
                                                  starling::dataset::csv options) {
  if (!converted) {
    const auto& wrong = converted.error();
    const auto line = wrong.unit == data_error::place::line ? wrong.offset : 0;
    return failure{table_fault{line, wrong.expected, wrong.found}};
  }
  if (options.separator != '\0') {
    converted->remarks.push_back("data.separator has no effect on " + converted->format);
  }
  options.separator = ',';
  const bool has_points = converted->has_fractions || !converted->names.empty();
  if (options.decimal == '\0' && has_points) options.decimal = '.';
  return table_text{std::move(converted->text),  std::move(encoding),
                    std::move(options),          std::move(converted->format),
                    std::move(converted->names), std::move(converted->remarks)};
}

}  // namespace

result<table_text, table_fault> open_table(std::string bytes,
                                           const starling::dataset::csv& options) {
  if (options.variables.empty() && options.derive.empty() && options.where.empty() &&
      !options.stored_mapping && mapping_file_of(options).empty()) {
    auto table = open_stored_table(std::move(bytes), options);
    if (table)
      std::ranges::move(remarks_on_foreign_mappings(options), std::back_inserter(table->remarks));
    return table;
  }
  return modules().prepare_table({std::move(bytes), "", options}, nullptr);
}

result<table_text, table_fault> open_stored_table(std::string bytes,
                                                  const starling::dataset::csv& options) {
  const conversion_options limits{table_bytes_max, table_columns_max,
                                  options.decimal == ',' ? ',' : '.'};
  if (auto converted = convert_by_library(bytes, options.path, options.encoding, options.reader)) {
    auto typed = options;
    typed.decimal = '.';
    auto out = text_of_converted(*std::move(converted), "utf-8", typed);
    if (out) out->is_typed = true;
    return out;
  }
  if (is_workbook(bytes)) {
    auto out =
        text_of_converted(convert_xlsx(std::move(bytes), options.sheet, limits), "utf-8", options);
    if (out && !options.encoding.empty()) {
      out->remarks.emplace_back("data.encoding has no effect on an .xlsx file");
    }
    return out;
  }
  auto decoded = decode_text(std::move(bytes), options.encoding);
  if (!decoded) return failure{decoded.error()};
  auto out =
      looks_like_json(decoded->text)
          ? text_of_converted(convert_json_lines(decoded->text, limits), decoded->encoding, options)
          : table_text{std::move(decoded->text), decoded->encoding, options};
  if (!out) return out;
  if (!options.sheet.empty()) out->remarks.emplace_back("data.sheet has no effect: no .xlsx file");
  if (!out->names.empty() && options.header == starling::dataset::csv::first_row::data) {
    out->remarks.emplace_back(
        "data.header has no effect on JSON Lines, whose keys name the columns");
  }
  return out;
}

result<table_dialect, table_fault> dialect_of(const table_text& table,
                                              const starling::dataset::csv& options) {
  if (table.names.empty()) return find_dialect(table.text, options);
  table_dialect out;
  out.decimal = table.options.decimal;
  out.may_have_total = !table.is_typed || options.reader == reader_version::v1;
  out.reader = options.reader;
  for (const auto& name : table.names) out.names.push_back(one_spelling(name));
  return out;
}

result<table_dialect, table_fault> find_dialect(std::string_view text,
                                                const starling::dataset::csv& options) {
  using first_row = starling::dataset::csv::first_row;
  table_dialect out;
  out.reader = options.reader;
  table_place at;
  const char said = take_separator_line(text, at);
  out.separator = options.separator != '\0' ? options.separator : said;
  if (out.separator == '\0') {
    const auto found = find_separator(text, at, options.reader);
    if (!found) return failure{found.error()};
    out.separator = *found;
  }
  const auto sample = look_at(text, out.separator, at);
  std::span<const record> records = sample.records;
  while (records.size() > 1 && is_title(records[0], sample.width)) records = records.subspan(1);
  if (records.empty()) {
    // Says what is wrong with the first record, if anything is.
    if (auto first = table_records(text, out.separator, at).next(); !first) {
      return failure{first.error()};
    }
    return failure{table_fault{1, "a table", "an empty file"}};
  }
  const bool one_more = lacks_a_name(records, sample.width);
  out.header = options.header == first_row::names;
  if (options.header == first_row::found_out) {
    const auto found = one_more ? true : find_header(records);
    if (!found) return failure{found.error()};
    out.header = *found;
  }
  if (out.header && !one_more) out.header_rows = count_header_rows(records);
  out.names = names_in(row_of_names(records.first(out.header_rows)), out.header, one_more);
  note_upper_rows({sample.records.data(), records.data()}, records.first(out.header_rows), out);
  out.rows = records[0].place;
  if (out.header) {
    table_records above(text, out.separator, out.rows);
    for (std::size_t i = 0; i < out.header_rows; ++i) (void)above.next();
    out.rows = above.end();
  }
  out.decimal = options.decimal;
  if (out.decimal == '\0') {
    const auto found = find_decimal(text, out);
    if (!found) return failure{found.error()};
    out.decimal = *found;
  }
  find_footer(text, out);
  return out;
}

}  // namespace starling::optimizers
