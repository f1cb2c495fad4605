#include "optimizers/datasets/formats/xlsx.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <sstream>
#include <utility>
#include <vector>

#include "optimizers/datasets/formats/workbook.hpp"
#include "optimizers/datasets/formats/xml_part.hpp"

namespace starling::optimizers {
namespace {

using sheet_outcome = std::optional<data_error>;

template <class Number>
std::optional<Number> stored_number(std::string_view text) {
  Number value{};
  const char* const end = text.data() + text.size();
  const auto [stop, wrong] = std::from_chars(text.data(), end, value);
  return wrong == std::errc() && stop == end ? std::optional(value) : std::nullopt;
}

/// "AB12" is in column 28. Beyond the last column, some larger number.
std::size_t column_of_reference(std::string_view reference) {
  std::size_t column = 0;
  for (const char c : reference) {
    if (c < 'A' || c > 'Z' || column > sheet_columns_max) break;
    column = column * 26 + static_cast<std::size_t>(c - 'A' + 1);
  }
  return column;
}

std::size_t row_of_reference(std::string_view reference) {
  return stored_number<std::size_t>(reference.substr(reference.find_last_not_of("0123456789") + 1))
      .value_or(0);
}

/// What a sheet says after its cells, so that only a second reading can apply it.
struct sheet_layout {
  std::map<std::pair<std::size_t, std::size_t>, std::size_t>
      merged;  ///< By first row and column: the last row.
  std::set<std::size_t> total_rows;
  bool has_tables = false;
};

/// Collects the filled cells of a sheet. Rows and columns count from 1.
class sheet_reader final : public xml_handler {
 public:
  sheet_reader(const workbook& book, const conversion_options& options, sheet_layout& layout)
      : book_(book), options_(options), layout_(layout) {}

  sheet_outcome start(std::string_view name, const xml_attributes& attributes) override {
    if (name == "row") return start_row(attributes["r"]);
    if (name == "c") return start_cell(attributes);
    if (name == "f") cell_.formula = true;
    if (name == "is") {
      cell_.is_inline = true;
      cell_.value.clear();
    }
    if (name == "tablePart") layout_.has_tables = true;
    if (name == "mergeCell") return add_merge(attributes["ref"]);
    if (name == "rPh") cell_.phonetic = true;
    return std::nullopt;
  }

  sheet_outcome end(std::string_view name, std::string_view text) override {
    if (name == "c") return layout_.total_rows.contains(row_) ? std::nullopt : end_cell();
    if (name == "row" && !rows_.empty() && rows_.back().line == row_)
      return repeat_merged(SIZE_MAX);
    if (name == "rPh") cell_.phonetic = false;
    if ((name == "v" && !cell_.is_inline) || (name == "t" && !cell_.phonetic)) cell_.value += text;
    if (cell_.value.size() <= xml_token_bytes_max) return std::nullopt;
    return reject("a cell of at most " + std::to_string(xml_token_bytes_max) + " bytes", "more");
  }

  [[nodiscard]] bool empty() const { return rows_.empty(); }
  /// Of the widest row; there must be one.
  [[nodiscard]] std::size_t width() const {
    const auto widest =
        std::ranges::max(rows_, {}, [](const auto& row) { return row.last - row.first; });
    return widest.last - widest.first + 1;
  }

  /// The rows, all as wide as the filled part of the sheet; a title above them stays one field.
  messages::result<converted_table, data_error> table() const {
    // XlsxWriter stores 0 for every formula and leaves the work to whoever opens the file.
    if (book_.asks_for_calculation && first_formula_row_ > 0 && !has_computed_formula_) {
      return messages::failure{uncomputed(first_formula_row_)};
    }
    const std::size_t left = std::ranges::min(rows_, {}, &filled_row::first).first;
    const std::size_t right = std::ranges::max(rows_, {}, &filled_row::last).last;
    std::uint64_t size = cells_.size() + rows_.back().line;
    for (const auto& row : rows_) size += (row.first - left) + (right - row.last);
    converted_table out{.text = {}, .format = {}, .has_fractions = has_fractions_};
    if (auto wrong = reserve_text(out.text, size, options_.bytes_max)) {
      return messages::failure{*std::move(wrong)};
    }
    std::size_t line = 1;
    std::size_t begin = 0;
    bool is_title = true;
    for (const auto& row : rows_) {
      is_title = is_title && row.last == left;
      out.text.append(row.line - line, '\n').append(row.first - left, ',');
      out.text.append(cells_, begin, row.end - begin).append(is_title ? 0 : right - row.last, ',');
      line = row.line;
      begin = row.end;
    }
    return out;
  }

 private:
  struct filled_row {
    std::size_t line = 0;
    std::size_t first = 0;  ///< The first filled column.
    std::size_t last = 0;
    std::size_t end = 0;  ///< Of its fields in `cells_`.
  };
  struct open_cell {
    std::string type{};
    bool date = false;
    bool formula = false;
    bool phonetic = false;
    bool is_inline = false;
    std::string value{};
  };

  sheet_outcome start_row(std::string_view number) {
    const std::size_t row =
        number.empty() ? row_ + 1 : stored_number<std::size_t>(number).value_or(0);
    if (row <= row_ || row > sheet_rows_max) {
      return reject("at most " + std::to_string(sheet_rows_max) + " rows, in order", "others");
    }
    row_ = row;
    column_ = 0;
    return std::nullopt;
  }

  sheet_outcome start_cell(const xml_attributes& attributes) {
    const auto reference = attributes["r"];
    const std::size_t column = reference.empty() ? column_ + 1 : column_of_reference(reference);
    if (row_ == 0 || column <= column_ || column > sheet_columns_max) {
      return reject("at most " + std::to_string(sheet_columns_max) + " cells in a row, in order",
                    "others");
    }
    column_ = column;
    const std::size_t style = stored_number<std::size_t>(attributes["s"]).value_or(0);
    cell_ = {std::string(attributes["t"]),
             style < book_.is_date_style.size() && book_.is_date_style[style]};
    return std::nullopt;
  }

  sheet_outcome end_cell() {
    const auto& value = cell_.value;
    if (cell_.formula) {
      if (value.empty() && cell_.type != "str") return uncomputed(row_);
      if (first_formula_row_ == 0) first_formula_row_ = row_;
      has_computed_formula_ = has_computed_formula_ || value != "0";
    }
    if (value.empty()) return std::nullopt;
    if (cell_.type == "b") return add(value == "0" || value == "false" ? "FALSE" : "TRUE");
    if (cell_.type == "s") {
      const auto number = stored_number<std::size_t>(value);
      const auto text = number ? book_.shared_string(*number) : std::nullopt;
      return text ? add(*text) : reject("the number of a shared string", shown_value());
    }
    if (!cell_.type.empty() && cell_.type != "n") return add(without_cell_escapes(value));
    const auto number = stored_number<double>(value);
    if (!number) return reject("a number in a cell of numbers", shown_value());
    if (cell_.date) {
      if (const auto date = serial_date_text(*number, book_.counts_from_1904)) return add(*date);
    }
    has_fractions_ = has_fractions_ || *number != std::floor(*number);
    return add(number_as_field(*number, options_.decimal));
  }

  /// A merged cell of the header or a title is not repeated.
  sheet_outcome add_merge(std::string_view range) {
    const auto first = row_of_reference(range.substr(0, range.find(':')));
    if (first > header_row_ && row_of_reference(range) > first)
      layout_.merged[{first, column_of_reference(range)}] = row_of_reference(range);
    return layout_.merged.size() <= sheet_rows_max ? std::nullopt
                                                   : reject("at most 1048576 merged cells", "more");
  }

  /// Fills the columns before `end` that a merged cell of an earlier row covers.
  sheet_outcome repeat_merged(std::size_t end) {
    auto at =
        repeated_.upper_bound(!rows_.empty() && rows_.back().line == row_ ? rows_.back().last : 0);
    while (at != repeated_.end() && at->first < end) {
      if (at->second.first < row_) {
        at = repeated_.erase(at);
      } else if (auto wrong = append(at->first, at->second.second)) {
        return wrong;
      } else {
        ++at;
      }
    }
    return std::nullopt;
  }

  sheet_outcome add(std::string_view field) {
    if (field.empty()) return std::nullopt;
    if (auto wrong = repeat_merged(column_)) return wrong;
    if (const auto merge = layout_.merged.find({row_, column_}); merge != layout_.merged.end())
      repeated_[column_] = {merge->second, std::string(field)};
    return append(column_, field);
  }

  sheet_outcome append(std::size_t column, std::string_view field) {
    const bool continues = !rows_.empty() && rows_.back().line == row_;
    if (column == 0 || (continues && column <= rows_.back().last)) {
      return reject("cells inside rows", "one inside another cell");
    }
    if (!continues) rows_.push_back({row_, column, column});
    if (continues && header_row_ == 0) header_row_ = row_;
    auto& row = rows_.back();
    const std::size_t gap = column - row.last;
    const std::size_t quoted_max = 2 * field.size() + 2;
    if (auto wrong = reserve_text(cells_, gap + quoted_max, options_.bytes_max)) return wrong;
    append_field(cells_.append(gap, ','), field);
    row.last = column;
    row.end = cells_.size();
    return std::nullopt;
  }

  [[nodiscard]] std::string shown_value() const { return "'" + cell_.value.substr(0, 40) + "'"; }
  [[nodiscard]] sheet_outcome reject(std::string expected, std::string found) const {
    return error_on_line(row_, std::move(expected), std::move(found));
  }
  static data_error uncomputed(std::size_t row) {
    return error_on_line(row,
                         "the results of formulas: recalculate the file in a spreadsheet program "
                         "and save it",
                         "a formula that was never computed");
  }

  const workbook& book_;
  const conversion_options& options_;
  sheet_layout& layout_;
  std::map<std::size_t, std::pair<std::size_t, std::string>>
      repeated_;  ///< By column: the last row, and the text.
  std::size_t header_row_ = 0;
  std::size_t row_ = 0;
  std::size_t column_ = 0;
  open_cell cell_;
  std::vector<filled_row> rows_;
  std::string cells_;
  bool has_fractions_ = false;
  std::size_t first_formula_row_ = 0;
  bool has_computed_formula_ = false;
};

/// "'Patients', 'Notes'".
std::string sheet_names(const workbook& book) {
  constexpr std::size_t shown_max = 8;
  std::string names;
  for (std::size_t i = 0; i < std::min(book.sheets.size(), shown_max); ++i) {
    names.append(i == 0 ? "'" : ", '").append(book.sheets[i].name, 0, 40).append("'");
  }
  return book.sheets.size() > shown_max ? names + ", …" : names;
}

/// `first` has read the sheet once, and found its layout.
messages::result<converted_table, data_error> table_in_layout(
    const sheet_reader& first, sheet_layout& layout, const zip_archive& archive,
    const workbook& book, const std::string& part, const conversion_options& options) {
  if (layout.has_tables) {
    const auto ranges = ranges_with_totals(archive, part, options.bytes_max);
    if (!ranges) return messages::failure{ranges.error()};
    for (const auto& range : *ranges) layout.total_rows.insert(row_of_reference(range));
  }
  if (layout.merged.empty() && layout.total_rows.empty()) return first.table();
  sheet_reader second(book, options, layout);
  if (auto wrong = read_xml_part(archive, part, options.bytes_max, second))
    return messages::failure{*wrong};
  if (second.empty()) return messages::failure{error_on_line(0, "a table", "only totals")};
  auto table = second.table();
  if (!table) return table;
  if (!layout.merged.empty())
    table->remarks.emplace_back("a merged cell counts for each of its rows");
  for (const auto row : layout.total_rows)
    table->remarks.push_back("left out: line " + std::to_string(row) +
                             ", the totals of an Excel table");
  return table;
}

/// The sheets to try, in order.
std::vector<workbook::sheet> sheets_to_read(const workbook& book, const std::string& wanted) {
  auto sheets = book.sheets;
  if (wanted.empty()) {
    constexpr std::size_t tried_max = 16;
    std::erase_if(sheets, [](const auto& one) { return one.hidden; });
    sheets.resize(std::min(sheets.size(), tried_max));
    return sheets;
  }
  const auto named = std::ranges::find(sheets, wanted, &workbook::sheet::name);
  if (named != sheets.end()) return {*named};
  const std::size_t number = stored_number<std::size_t>(wanted).value_or(0);
  if (number >= 1 && number <= sheets.size()) return {sheets[number - 1]};
  return {};
}

}  // namespace

bool is_workbook(std::string_view bytes) {
  return bytes.starts_with("PK\x03\x04") && bytes.rfind("workbook.xml") != std::string_view::npos;
}

messages::result<converted_table, data_error> convert_xlsx(std::string bytes,
                                                           const std::string& sheet,
                                                           const conversion_options& options) {
  const auto archive =
      zip_archive::open(std::make_shared<std::istringstream>(std::move(bytes)), {});
  if (!archive) {
    return messages::failure{error_on_line(0, "a whole .xlsx file", "one that is cut or damaged")};
  }
  const auto book = read_workbook(*archive, options.bytes_max);
  if (!book) return messages::failure{book.error()};
  const auto candidates = sheets_to_read(*book, sheet);
  if (candidates.empty() && !sheet.empty()) {
    return messages::failure{
        error_on_line(0, "the sheet '" + sheet + "' that data.sheet names", sheet_names(*book))};
  }
  std::optional<converted_table> chosen;
  for (const auto& one : candidates) {
    sheet_layout layout;
    sheet_reader cells(*book, options, layout);
    if (auto wrong = read_xml_part(*archive, one.part, options.bytes_max, cells)) {
      return messages::failure{*std::move(wrong)};
    }
    if (cells.empty() || (chosen && cells.width() < 2)) continue;
    auto table = table_in_layout(cells, layout, *archive, *book, one.part, options);
    if (!table) return table;
    chosen = *std::move(table);
    chosen->format = "sheet '" + one.name.substr(0, 40) + "'";
    if (cells.width() >= 2) break;  // a single column may be a cover sheet
  }
  if (!chosen) return messages::failure{error_on_line(0, "a sheet with a table", "no filled cell")};
  if (sheet.empty() && book->sheets.size() > 1) {
    chosen->remarks.push_back("only " + chosen->format + " of " + sheet_names(*book) +
                              " is read; data.sheet names another");
  }
  return *std::move(chosen);
}

}  // namespace starling::optimizers
