#include "deploy/programs/results/results_report.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include "deploy/programs/results/results_figures.hpp"
#include "deploy/report/figures/figures.hpp"
#include "deploy/report/figures/text_table.hpp"
#include "deploy/report/page/markup.hpp"
#include "deploy/report/page/page_assets.hpp"

namespace starling::deploy {
namespace {

constexpr std::size_t result_rows_shown_max = 500;

/// Whole numbers in full, and others with five significant digits, or all before the point.
std::string shown_cell(const programs::result_cell& cell) {
  if (const auto* text = std::get_if<std::string>(&cell)) return printable(*text);
  const double number = std::get<double>(cell);
  if (std::isnan(number)) return "-";
  if (std::abs(number) < 1e15 && (number == std::floor(number) || std::abs(number) >= 1e4)) {
    return programs::number_text(std::round(number));
  }
  std::array<char, 32> digits{};
  const auto written = std::to_chars(digits.data(), digits.data() + digits.size(), number,
                                     std::chars_format::general, 5);
  return {digits.data(), written.ptr};
}

std::string shown_key(std::string key) {
  std::ranges::replace(key, '_', ' ');
  return key;
}

/// The head and the rows that are shown.
std::vector<std::vector<std::string>> shown_rows(const programs::result_table& table) {
  std::vector<std::vector<std::string>> rows(1);
  for (const auto& column : table.columns) rows.front().push_back(printable(column));
  for (const auto& row : table.rows) {
    if (rows.size() > result_rows_shown_max) break;
    auto& cells = rows.emplace_back();
    for (const auto& cell : row) cells.push_back(shown_cell(cell));
  }
  return rows;
}

std::string rows_not_shown(const programs::result_table& table) {
  if (table.rows.size() <= result_rows_shown_max) return "";
  return "The first 500 of " + grouped(table.rows.size()) + " rows. JSON and CSV have all.\n";
}

std::string results_title(const programs::program_results& results) {
  auto subject = programs::option_text(results.options, "formula");
  if (subject.empty()) subject = programs::option_text(results.options, "columns");
  if (subject.size() > 120) subject.clear();
  const auto name = results.program.empty() ? "program" : results.program;
  return printable(subject.empty() ? name : name + ": " + subject);
}

std::string result_table_html(const programs::result_table& table) {
  std::string html = R"(<div class="scroll"><table class="audit">)";
  std::string tag = "th>";
  for (const auto& row : shown_rows(table)) {
    html += "<tr>";
    for (const auto& cell : row) {
      html.append("<").append(tag).append(escaped(printable(cell))).append("</").append(tag);
    }
    html += "</tr>\n";
    tag = "td>";
  }
  return figure_block(shown_key(table.name), rows_not_shown(table), "", html + "</table></div>",
                      "wide");
}

std::string results_header_html(const programs::program_results& results) {
  std::string html = R"(<header><p class="over">Federated program</p><h1>)" +
                     escaped(results_title(results)) + R"(</h1><ul class="facts">)";
  for (const auto& [name, values] : results.options) {
    for (const auto& value : values) {
      html.append("<li>").append(escaped(printable(name))).append(" <b>");
      html.append(escaped(printable(value))).append("</b></li>");
    }
  }
  html += "</ul>";
  auto notes = results.warnings;
  if (!results.failure.empty()) notes.insert(notes.begin(), "No result: " + results.failure);
  for (const auto& note : notes) {
    html.append(R"(<p class="detail">)").append(escaped(printable(note))).append("</p>");
  }
  html += R"(</header><div class="tiles">)";
  for (const auto& [name, cell] : results.facts) {
    html.append(R"(<dl class="tile"><dt>)").append(escaped(shown_key(name))).append("</dt><dd>");
    html.append(escaped(shown_cell(cell))).append("</dd></dl>");
  }
  return html + "</div>\n";
}

}  // namespace

std::string results_text(const programs::program_results& results) {
  std::vector<std::vector<std::string>> facts;
  facts.reserve(results.facts.size());
  for (const auto& [name, cell] : results.facts) {
    facts.push_back({shown_key(name), shown_cell(cell)});
  }
  std::string text = results_title(results) + '\n' + text_table(facts);
  for (const auto& table : results.tables) {
    if (!table.printed || table.rows.empty()) continue;
    text.append("\n").append(text_table(shown_rows(table))).append(rows_not_shown(table));
  }
  return text;
}

std::string results_page(const programs::program_results& results) {
  std::string tables;
  for (const auto& table : results.tables) {
    if (table.printed && !table.rows.empty()) tables += result_table_html(table);
  }
  return "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\"/>\n"
         "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; "
         "style-src 'unsafe-inline'\"/>\n"
         "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\"/>\n<title>" +
         escaped(results_title(results)) + " – Starling</title>\n<style>" +
         std::string(page_style()) +
         "svg.rows { max-width: 760px; }\n.wide h2::first-letter { text-transform: uppercase; }\n"
         "</style>\n</head>\n<body>\n<main>\n" +
         results_header_html(results) + "<div class=\"plots\">\n" + results_figures(results) +
         tables + "</div>\n</main>\n</body>\n</html>\n";
}

std::vector<std::pair<std::string, std::string>> results_files(
    const programs::program_results& results) {
  std::vector<std::pair<std::string, std::string>> files{{"results.json", to_json(results)}};
  for (const auto& table : results.tables) files.emplace_back(table.name + ".csv", to_csv(table));
  files.emplace_back("report.html", results_page(results));
  return files;
}

}  // namespace starling::deploy
