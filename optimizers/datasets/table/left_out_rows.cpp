#include "optimizers/datasets/table/left_out_rows.hpp"

#include <algorithm>
#include <array>
#include <cmath>

#include "optimizers/core/data/text_encoding.hpp"
#include "optimizers/core/data/typed_number.hpp"

namespace starling::optimizers {

namespace {

constexpr std::array<std::string_view, 22> footer_words{"total",
                                                        "totals",
                                                        "grand total",
                                                        "sum",
                                                        "mean",
                                                        "average",
                                                        "avg",
                                                        "median",
                                                        "min",
                                                        "minimum",
                                                        "max",
                                                        "maximum",
                                                        "sd",
                                                        "std",
                                                        "stdev",
                                                        "std dev",
                                                        "standard deviation",
                                                        "variance",
                                                        "count",
                                                        "summe",
                                                        "gesamt",
                                                        "mittelwert"};

bool names_a_statistic(const table_records& record) {
  for (std::size_t i = 0; i < record.columns(); ++i) {
    const auto field = record.field(i);
    if (!field.empty())
      return std::ranges::count(footer_words, in_small_letters(field.substr(0, field.find(':')))) >
             0;
  }
  return false;
}

}  // namespace

std::string lines_text(std::span<const std::uint64_t> lines, std::size_t ranges_max) {
  std::string text = lines.size() == 1 ? "line " : "lines ";
  for (std::size_t i = 0; i < lines.size(); ++i) {
    if (ranges_max-- == 0) return text + " and " + std::to_string(lines.size() - i) + " more";
    const auto first = i;
    while (i + 1 < lines.size() && lines[i + 1] == lines[i] + 1) ++i;
    text.append(first == 0 ? "" : ", ") += std::to_string(lines[first]);
    if (i > first) text.append("-") += std::to_string(lines[i]);
  }
  return text;
}

void find_footer(std::string_view text, table_dialect& dialect) {
  const auto last_line = text.find_last_of("\r\n", text.find_last_not_of(" \t\r\n,;"));
  table_records last(text, dialect.separator, {last_line + 1});
  if (const auto found = last.next(); !found || !*found || !names_a_statistic(last)) return;
  std::vector<double> sums(dialect.names.size());
  auto counts = sums;
  std::vector<std::uint64_t> lines;
  std::size_t offset = 0;
  bool is_confirmed = false;
  bool only_sums = true;
  table_records record(text, dialect.separator, dialect.rows);
  for (auto more = record.next(); more && *more; more = record.next()) {
    const bool is_footer = names_a_statistic(record);
    if (!is_footer && !lines.empty()) return;  // such words are data here
    if (lines.empty()) offset = record.place().offset;
    if (is_footer) lines.push_back(record.line());
    for (std::size_t i = 0; i < std::min(sums.size(), record.columns()); ++i) {
      const auto x = read_float64(record.field(i), dialect.decimal);
      if (!x) continue;
      if (is_footer) {
        const auto equals = [&](double y) { return std::abs(*x - y) <= 1e-3 * std::abs(y); };
        is_confirmed = is_confirmed || (counts[i] > 1 && *x != 0 &&
                                        (equals(sums[i]) || equals(sums[i] / counts[i])));
        only_sums = only_sums && counts[i] >= 5 && equals(sums[i]);
      } else {
        sums[i] += *x;
        ++counts[i];
      }
    }
  }
  if (lines.empty() || (lines.size() == 1 && only_sums && is_confirmed)) return;
  if (is_confirmed && lines.size() <= footer_words.size()) {
    dialect.rows_end = offset;
    dialect.remarks.push_back("left out: " + lines_text(lines) +
                              ", with statistics of the rows above");
  } else {
    dialect.remarks.push_back("read as data, though named like a footer: " + lines_text(lines));
  }
}

}  // namespace starling::optimizers
