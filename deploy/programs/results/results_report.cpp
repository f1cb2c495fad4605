#include "deploy/programs/results/results_report.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <set>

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

struct shown_result_table {
  std::vector<std::vector<std::string>> rows;
  std::string caption{};
};

/// The head and the rows that are shown. The columns X_min and X_max appear in X, unless it is
/// exact.
shown_result_table shown_rows(const programs::result_table& table) {
  const auto& names = table.columns;
  std::vector<std::vector<std::string>> rows(1 +
                                             std::min(table.rows.size(), result_rows_shown_max));
  const auto place = [&](const std::string& name) {
    return static_cast<std::size_t>(std::ranges::find(names, name) - names.begin());
  };
  std::set<std::size_t> bounds;
  std::string caption;
  for (std::size_t j = 0; j < names.size(); ++j) {
    if (bounds.contains(j)) continue;
    const auto low = place(names[j] + "_min"), high = place(names[j] + "_max");
    const bool bounded =
        std::max(low, high) < names.size() && names[j].find('=') == std::string::npos;
    if (bounded) bounds.insert({low, high});
    rows[0].push_back(printable(names[j]));
    for (std::size_t i = 1; i < rows.size(); ++i) {
      const auto cell = [&](std::size_t column) {
        return shown_cell(table.rows[i - 1].at(column));
      };
      auto& text = rows[i].emplace_back(cell(j));
      if (!bounded || cell(low) == cell(high)) continue;
      caption = "Brackets give the range that the bins leave open, not a confidence interval.\n";
      if (text == "-") text.clear();
      text.append(text.empty() ? "[" : " [")
          .append(cell(low))
          .append(", ")
          .append(cell(high))
          .push_back(']');
    }
  }
  if (table.rows.size() > result_rows_shown_max)
    caption += "The first 500 of " + grouped(table.rows.size()) + " rows. JSON and CSV have all.\n";
  return {std::move(rows), caption};
}

std::string results_title(const programs::program_results& results) {
  auto subject = programs::option_text(results.options, "formula");
  if (subject.empty()) subject = programs::option_text(results.options, "columns");
  if (subject.size() > 120) subject.clear();
  auto name = results.program.empty() ? "program" : results.program;
  if (!results.analysis.empty()) name = results.analysis + " (" + name + ')';
  return printable(subject.empty() ? name : name + ": " + subject);
}

std::string result_table_html(const programs::result_table& table) {
  std::string html = R"(<div class="scroll"><table class="audit">)";
  std::string tag = "th>";
  const auto shown = shown_rows(table);
  for (const auto& row : shown.rows) {
    html += "<tr>";
    for (const auto& cell : row) {
      html.append("<").append(tag).append(escaped(printable(cell))).append("</").append(tag);
    }
    html += "</tr>\n";
    tag = "td>";
  }
  return figure_block(shown_key(table.name), shown.caption, "", html + "</table></div>", "wide");
}

std::string results_header_html(const programs::program_results& results) {
  std::string html = R"(<header><p class="over">Federated program</p><h1>)" +
                     escaped(results_title(results)) + R"(</h1><ul class="facts">)";
  for (const auto& [name, values] : results.options) {
    if (name == "option" || name == programs::study_levels) continue;
    if (name == "variables" && !results.analysis.empty()) continue;  // the study has them
    for (const auto& value : values) {
      html.append("<li>").append(escaped(printable(name))).append(" <b>");
      html.append(escaped(printable(value))).append("</b></li>");
    }
  }
  html += "</ul>";
  auto notes = results.analyses.empty() ? results.warnings : std::vector<std::string>();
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

std::string results_html(const programs::program_results& results) {
  auto html = results_header_html(results) + "<div class=\"plots\">\n" + results_figures(results);
  for (const auto& table : results.tables) {
    if (table.printed && !table.rows.empty()) html += result_table_html(table);
  }
  html += "</div>\n";
  for (const auto& one : results.analyses) html += results_html(one);
  return html;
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
    text.append(&table == results.tables.data() ? "\n" : '\n' + shown_key(table.name) + ":\n");
    const auto shown = shown_rows(table);
    text.append(text_table(shown.rows)).append(shown.caption);
  }
  for (const auto& one : results.analyses) text.append("\n== ").append(results_text(one));
  return text;
}

std::vector<std::pair<std::string, std::vector<std::vector<std::string>>>> results_tables(
    const programs::program_results& results) {
  const auto title = results_title(results);
  decltype(results_tables(results)) all;
  if (!results.failure.empty())
    all.push_back({title, {{"no result"}, {printable(results.failure)}}});
  for (const auto& table : results.tables) {
    if (!table.printed || table.rows.empty()) continue;
    auto shown = shown_rows(table);
    std::ranges::replace(shown.caption, '\n', ' ');
    all.emplace_back(
        title + ", " + shown_key(table.name) + (shown.caption.empty() ? "" : ". " + shown.caption),
        std::move(shown.rows));
  }
  if (!results.facts.empty()) {
    auto& rows = all.emplace_back(title, std::vector<std::vector<std::string>>(2)).second;
    for (const auto& [name, cell] : results.facts) {
      rows[0].push_back(shown_key(name));
      rows[1].push_back(shown_cell(cell));
    }
  }
  for (const auto& one : results.analyses)
    std::ranges::move(results_tables(one), std::back_inserter(all));
  return all;
}

std::string results_page(const programs::program_results& results) {
  return "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\"/>\n"
         "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; "
         "style-src 'unsafe-inline'\"/>\n"
         "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\"/>\n<title>" +
         escaped(results_title(results)) + " – Starling</title>\n<style>" +
         std::string(page_style()) +
         "svg.rows { max-width: 760px; }\n.wide h2::first-letter { text-transform: uppercase; }\n"
         ".plots + header { margin-top: 56px; }\n"
         "</style>\n</head>\n<body>\n<main>\n" +
         results_html(results) + "</main>\n</body>\n</html>\n";
}

std::vector<std::pair<std::string, std::string>> results_files(
    const programs::program_results& results) {
  std::vector<std::pair<std::string, std::string>> files{{"results.json", to_json(results)}};
  for (const auto& table : results.tables) files.emplace_back(table.name + ".csv", to_csv(table));
  for (const auto& one : results.analyses) {
    files.emplace_back(one.analysis + ".results.json", to_json(one));
    for (const auto& table : one.tables)
      files.emplace_back(one.analysis + '.' + table.name + ".csv", to_csv(table));
  }
  files.emplace_back("report.html", results_page(results));
  return files;
}

}  // namespace starling::deploy
