#include "deploy/server/federation/plan/views.hpp"

#include <cmath>
#include <set>

#include "deploy/report/page/markup.hpp"
#include "deploy/report/page/page_assets.hpp"
#include "deploy/report/page/plots.hpp"
#include "deploy/report/privacy/privacy_report.hpp"
#include "messages/text/printable.hpp"

namespace starling::deploy::federation {

namespace {

std::string page_text(const std::string& text) {
  return escaped(messages::printable(text));
}

}  // namespace

table_rows sites_table(const json& sites) {
  table_rows rows{{"site", "state", "data set", "epsilon spent", "budget"}};
  for (const auto& site : sites) {
    const std::string name = site.at("name");
    const auto* state = site.at("connected") == true ? "connected" : "offline";
    const auto offer = site.get<site_offer>();
    if (offer.datasets.empty()) rows.push_back({name, state, "", "", ""});
    for (const auto& [dataset, privacy] : offer.datasets)
      rows.push_back({name, state, dataset, epsilon_text(privacy.spent),
                      privacy.budget > 0 ? fixed(privacy.budget, 2) : "none"});
  }
  return rows;
}

table_rows runs_table(const json& runs) {
  table_rows rows{{"run", "name", "researcher", "kind", "state", "round", "reason"}};
  for (const auto& run : runs) {
    auto reason = run.value("reason", "");
    if (reason.empty() && run.at("state") == "running" && !run.value("slowest", "").empty())
      reason = "slowest: " + run.value("slowest", "");
    rows.push_back({short_id(run.at("id")), run.value("name", ""), run.value("researcher", ""),
                    run.value("kind", ""), run.value("state", ""),
                    run.at("round") == 0 ? "" : run.at("round").dump(), reason});
  }
  return rows;
}

table_rows figures_table(
    const char* title,
    const std::vector<std::pair<std::string, std::map<std::string, double>>>& rows) {
  std::set<std::string> columns;
  for (const auto& row : rows) {
    for (const auto& figure : row.second) columns.insert(figure.first);
  }
  table_rows table{names{title}};
  table[0].insert(table[0].end(), columns.begin(), columns.end());
  for (const auto& [name, figures] : rows) {
    auto& cells = table.emplace_back(names{name});
    for (const auto& column : columns)
      cells.push_back(
          !figures.contains(column)
              ? "-"
              : fixed(figures.at(column), column == "rounds" || column == "examples" ? 0 : 4));
  }
  return table;
}

table_rows results_table(const checked_results& results) {
  std::vector<std::pair<std::string, std::map<std::string, double>>> rows;
  for (const auto& [site, result] : results.by_site) rows.emplace_back(site, result.figures);
  if (!results.figures.empty()) rows.emplace_back("together", results.figures);
  return figures_table("signed by", rows);
}

table_rows sums_table(const checked_results& results) {
  table_rows table{names{"sum over the sites", "values"}};
  for (const auto& [name, one] : results.sums) {
    const auto columns = one.shape.back();
    for (std::size_t i = 0; i < one.values.size(); ++i) {
      if (i % columns == 0)
        table.push_back(
            {one.shape.size() == 1 ? name : name + '[' + std::to_string(i / columns) + ']', ""});
      const double value = one.values[i];
      table.back()[1] +=
          (i % columns == 0 ? "" : ", ") + fixed(value, value == std::floor(value) ? 0 : 4);
    }
  }
  return table;
}

std::string table_html(const std::string& title, const table_rows& rows) {
  std::string html = R"(<div class="scroll"><table class="audit text-cells">)";
  for (const auto& row : rows) {
    html += "<tr>";
    for (const auto& cell : row)
      html += &row == rows.data() ? "<th>" + page_text(cell) + "</th>"
                                  : "<td>" + page_text(cell) + "</td>";
    html += "</tr>";
  }
  return figure_block(title, "", "",
                      rows.size() > 1 ? html + "</table></div>" : "<p class=\"empty\">None yet</p>",
                      "wide");
}

std::string curves_html(const std::vector<std::pair<std::string, curve_points>>& curves,
                        const std::string& sentence) {
  std::string html;
  for (const auto& [name, points] : curves) {
    for (const std::size_t column : {1U, 2U}) {
      line_plot plot;
      plot.name = column == 1 ? "Loss" : "Accuracy";
      plot.y.unit = column == 1 ? measure::real : measure::fraction;
      plot.x.regular = false;
      plot.lines.push_back({plot.name, "accent", {}});
      for (const auto& point : points) {
        if (point[column] < 0 || (!plot.x.at.empty() && point[0] <= plot.x.at.back())) continue;
        plot.x.at.push_back(point[0]);
        plot.x.names.push_back("round " + fixed(point[0], 0));
        plot.lines[0].values.push_back(point[column]);
      }
      if (plot.x.at.size() > 1)
        html += figure_block(plot.name + ": " + name, sentence, "", draw(plot));
    }
  }
  return html;
}

std::string approvals_html(const json& runs) {
  std::string html;
  for (const auto& run : runs) {
    if (!run.contains("disclosure")) continue;
    const auto button = "<button data-post=\"api/v1/site/runs/" + page_text(run.at("id"));
    auto body = "<pre class=\"disclosure\">" + escaped(run.value("disclosure", "")) +
                "</pre><div class=\"player\">";
    body.append(button).append(
        R"(/approve">Approve</button><input aria-label="Reason" placeholder="Reason to deny"/>)");
    body.append(button).append("/deny\">Deny</button><output></output></div>");
    html += figure_block("Approve " + short_id(run.at("id")) + '?', run.value("name", ""), "", body,
                         "wide");
  }
  return html;
}

std::string result_html(const run_plan& plan, const checked_results& results) {
  auto html =
      "<!DOCTYPE html>\n<html lang=\"en\"><meta charset=\"utf-8\"/><meta name=\"viewport\" "
      "content=\"width=device-width\"/><title>Starling</title><style>" +
      std::string(page_style()) + "</style><main><header><p class=\"over\">Starling · run " +
      short_id(plan.id) + "</p><h1>" + page_text(plan.label) + "</h1>";
  for (const auto& warning : results.warnings)
    html += "<p class=\"detail\">" + page_text(warning) + "</p>";
  html += "</header><div class=\"plots\">" + table_html("Results", results_table(results));
  if (!results.sums.empty()) html += table_html("Arrays", sums_table(results));
  for (const auto& [site, result] : results.by_site)
    html += curves_html({{site, result.curve}}, "On its held-out rows.");
  return html + "</div></main></html>\n";
}

}  // namespace starling::deploy::federation
