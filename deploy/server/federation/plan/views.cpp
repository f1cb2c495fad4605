#include "deploy/server/federation/plan/views.hpp"

#include <algorithm>
#include <cmath>
#include <set>

#include "actors/federation/format/trained_rows.hpp"
#include "deploy/programs/results/results_report.hpp"
#include "deploy/report/page/markup.hpp"
#include "deploy/report/page/page_assets.hpp"
#include "deploy/report/page/plots.hpp"
#include "deploy/report/privacy/privacy_report.hpp"
#include "deploy/server/live/page.css.hpp"
#include "messages/text/listed.hpp"
#include "messages/text/printable.hpp"

namespace starling::deploy::federation {

std::string page_text(const std::string& text) {
  return escaped(messages::printable(text));
}

table_rows sites_table(const json& sites) {
  table_rows rows{{"site", "state", "data set", "epsilon spent", "budget", "release"}};
  for (const auto& site : sites) {
    const std::string name = site.at("name");
    const auto* state = site.at("connected") == true ? "connected" : "offline";
    const auto offer = site.get<site_offer>();
    if (offer.datasets.empty()) rows.push_back({name, state, "", "", "", offer.version});
    for (const auto& [dataset, privacy] : offer.datasets)
      rows.push_back({name, state, dataset, epsilon_text(privacy.spent),
                      privacy.budget > 0 ? fixed(privacy.budget, 2) : "none", offer.version});
  }
  return rows;
}

table_rows grants_table(const json& sites) {
  table_rows rows{{"project", "site", "data sets", "allowed", "share of epsilon"}};
  for (const auto& site : sites) {
    const auto offer = site.get<site_offer>();
    for (const auto& [name, granted] : offer.projects)
      rows.push_back(
          {name, site.value("name", ""), messages::listed(granted.datasets),
           messages::listed(granted.allow),
           granted.budget > 0 ? fixed(granted.spent, 2) + " of " + fixed(granted.budget, 2) : ""});
  }
  std::sort(rows.begin() + 1, rows.end());
  return rows;
}

table_rows catalogue_table(const json& sites) {
  table_rows rows{{"data set", "variable"}};
  std::map<names, std::map<std::string, std::string>>
      cells;  // by data set and variable, then by site
  for (const auto& site : sites) {
    const auto offer = site.get<site_offer>();
    const auto name = site.value("name", "");
    if (!offer.catalogue.empty()) rows[0].push_back(name);
    for (const auto& [dataset, entry] : offer.catalogue) {
      cells[{dataset, "(version)"}][name] = entry.version.empty() ? "unnamed" : entry.version;
      if (entry.unlisted > 0)
        cells[{dataset, "(not listed)"}][name] = std::to_string(entry.unlisted);
      for (const auto& one : entry.variables)
        cells[{dataset, one.name}][name] =
            (one.kind.empty() ? "present" : one.kind) + (one.unit.empty() ? "" : ", " + one.unit);
    }
  }
  for (auto& [start, by_site] : cells) {
    auto& row = rows.emplace_back(start);
    while (row.size() < rows[0].size())
      row.push_back(by_site.emplace(rows[0][row.size()], "-").first->second);
  }
  return rows;
}

json projects_of(const roster& members, const std::string& researcher) {
  auto all = json::array();
  for (const auto& [name, one] : members.projects) {
    if (researcher.empty() || one.has(researcher))
      all.push_back({{"name", name},
                     {"purpose", one.purpose},
                     {"until", one.until},
                     {"members", one.members()}});
  }
  return all;
}

table_rows projects_table(const json& projects) {
  table_rows rows{{"project", "members", "until", "purpose"}};
  for (const auto& one : projects)
    rows.push_back({one.value("name", ""), messages::listed(one.at("members").get<names>()),
                    one.value("until", ""), one.value("purpose", "")});
  return rows;
}

table_rows runs_table(const json& runs) {
  table_rows rows{{"run", "name", "researcher", "kind", "state", "round", "project",
                   "submitted (UTC)", "tags", "reason"}};
  for (const auto& run : runs) {
    auto reason = run.value("reason", "");
    if (reason.empty() && run.at("state") == "running" && !run.value("slowest", "").empty())
      reason = "slowest: " + run.value("slowest", "");
    if (run.value("deleted", false)) reason = "its files are deleted";
    rows.push_back({short_id(run.at("id")), run.value("name", ""), run.value("researcher", ""),
                    run.value("kind", ""), run.value("state", ""),
                    run.at("round") == 0 ? "" : run.at("round").dump(), run.value("project", ""),
                    minute_text(run.value("submitted", wall_time{0})),
                    messages::listed(run.value("tags", names())), reason});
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

namespace {

/// Adds a column with the label, unless no row needs it. Rows count from 0, below the header.
table_rows label_trained_rows(table_rows table,
                              const std::function<bool(std::size_t)>& needs_label) {
  names labels{"note"};
  for (std::size_t row = 0; row + 1 < table.size(); ++row)
    labels.emplace_back(needs_label(row) ? trained_rows_label : "");
  if (std::ranges::count(labels, trained_rows_label) == 0) return table;
  for (std::size_t row = 0; row < table.size(); ++row) table[row].push_back(labels[row]);
  return table;
}

/// Each row has a site's name in `site_column`. Without one, it is of all sites together.
table_rows label_by_site(const table_rows& table, const checked_results& results,
                         std::optional<std::size_t> site_column) {
  const bool is_pooled_labelled = !sites_with_trained_rows(results).empty();
  return label_trained_rows(table, [&](std::size_t row) {
    const auto site = results.by_site.find(site_column ? table[row + 1][*site_column] : "");
    return site == results.by_site.end() ? is_pooled_labelled
                                         : may_include_trained_rows(site->second);
  });
}

}  // namespace

table_rows results_table(const checked_results& results) {
  std::vector<std::pair<std::string, std::map<std::string, double>>> rows;
  for (const auto& [site, result] : results.by_site) rows.emplace_back(site, result.figures);
  if (!results.figures.empty()) rows.emplace_back("together", results.figures);
  return label_by_site(figures_table("signed by", rows), results, 0);
}

namespace {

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

/// Long curves are thinned out, each at its own rounds.
double value_at(const std::map<double, double>& curve, double round) {
  const auto next = curve.lower_bound(round);
  if (next != curve.end() && next->first == round) return next->second;
  if (next == curve.end() || next == curve.begin()) return NAN;
  const auto last = std::prev(next);
  return std::lerp(last->second, next->second, (round - last->first) / (next->first - last->first));
}

table_rows classes_table(const class_evaluation& evaluation) {
  std::vector<std::pair<std::string, std::map<std::string, double>>> rows;
  for (const auto& one : evaluation.pooled) {
    const bool is_positive = one.name == evaluation.positive;
    if (!one.figures.empty() || is_positive)
      rows.emplace_back(one.name + (is_positive ? " (positive)" : ""), one.figures);
  }
  auto table = figures_table("class", rows);
  if (table[0].size() == 1) table.resize(1);
  return table;
}

table_rows calibration_table(const class_evaluation& evaluation) {
  table_rows rows{{"risk of", "site", "from", "to", "rows", "predicted", "observed"}};
  const auto add = [&](const std::string& site, const std::vector<class_scores>& classes) {
    for (const auto& one : classes) {
      if (!evaluation.positive.empty() && one.name != evaluation.positive) continue;
      for (const auto& row : one.calibration)
        rows.push_back({one.name, site, fixed(row.risk_from, 1), fixed(row.risk_to, 1),
                        fixed(row.rows, 0), fixed(row.predicted, 3), fixed(row.observed, 3)});
    }
  };
  add("together", evaluation.pooled);
  for (const auto& [site, classes] : evaluation.sites) {
    if (!evaluation.positive.empty()) add(site, classes);
  }
  return rows;
}

}  // namespace

titled_tables result_tables(const checked_results& results) {
  titled_tables all{
      {"Results", results_table(results)},
      {"Arrays", sums_table(results)},
      {"By class", label_by_site(classes_table(results.evaluation), results, {})},
      {"Calibration", label_by_site(calibration_table(results.evaluation), results, 1)}};
  std::erase_if(all, [](const auto& one) { return one.second.size() == 1; });
  return all;
}

titled_tables comparison_tables(const std::vector<known_run>& runs) {
  std::vector<std::pair<std::string, std::map<std::string, double>>> figures;
  table_rows differences{names{"what differs"}, names{"submitted (UTC)"}};
  for (const auto& run : runs) {
    const auto state = run.state.value("state", "");
    figures.emplace_back(short_id(run.plan.id) + ' ' + run.plan.label +
                             (state == "finished" ? "" : " (" + state + ')'),
                         run.results.figures);
    differences[0].push_back(short_id(run.plan.id));
    differences[1].push_back(minute_text(run.state.value("submitted", wall_time{0})));
  }
  for (const auto& [name, values] : differences_of(runs)) {
    differences.push_back(names{name});
    for (const auto& value : values) differences.back().push_back(value.empty() ? "-" : value);
  }
  const auto needs_label = [&](std::size_t run) {
    return !sites_with_trained_rows(runs[run].results).empty();
  };
  titled_tables all{{"Figures", label_trained_rows(figures_table("run", figures), needs_label)},
                    {"What differs", differences}};
  for (const auto& run : runs) {
    for (auto& [title, rows] : results_tables(run.estimates))
      all.emplace_back(short_id(run.plan.id) + ' ' + title, std::move(rows));
  }
  return all;
}

std::string table_html(const std::string& title, const table_rows& rows,
                       const std::function<std::string(std::size_t)>& first_cell) {
  std::string html = R"(<div class="scroll"><table class="audit text-cells">)";
  for (std::size_t row = 0; row < rows.size(); ++row) {
    html += "<tr>";
    for (const auto& cell : rows[row]) {
      const auto content = row > 0 && first_cell && &cell == rows[row].data() ? first_cell(row - 1)
                                                                              : page_text(cell);
      html += row == 0 ? "<th>" + content + "</th>"
                       : (cell.size() > 24 ? "<td class=\"long\">" : "<td>") + content + "</td>";
    }
    html += "</tr>";
  }
  return figure_block(title, "", "",
                      rows.size() > 1 ? html + "</table></div>" : "<p class=\"empty\">None yet</p>",
                      "wide");
}

std::string curves_html(const std::vector<std::pair<std::string, curve_points>>& curves,
                        const std::string& sentence) {
  std::string html;
  for (const std::size_t column : {1U, 2U}) {
    line_plot plot;
    plot.name = column == 1 ? "Loss" : "Accuracy";
    plot.y.unit = column == 1 ? measure::real : measure::fraction;
    plot.x.regular = false;
    std::vector<std::map<double, double>> values(std::min<std::size_t>(curves.size(), 8));
    std::set<double> rounds;
    for (std::size_t i = 0; i < values.size(); ++i) {
      for (const auto& point : curves[i].second) {
        if (point[column] >= 0) values[i].emplace(*rounds.insert(point[0]).first, point[column]);
      }
    }
    plot.x.at.assign(rounds.begin(), rounds.end());
    for (const double round : rounds) plot.x.names.push_back("round " + fixed(round, 0));
    std::vector<legend_entry> legend;
    for (std::size_t i = 0; i < values.size(); ++i) {
      if (values[i].empty()) continue;
      legend.push_back({"run" + std::to_string(i), curves[i].first});
      plot.lines.push_back({curves[i].first, legend.back().tone, {}});
      for (const double round : rounds)
        plot.lines.back().values.push_back(value_at(values[i], round));
    }
    if (rounds.size() > 1)
      html += figure_block(plot.name, sentence, draw_legend(legend), draw(plot));
  }
  return html;
}

std::string run_html(const known_run& run) {
  std::string html;
  for (const auto* warnings : {&run.results.warnings, &run.estimates.warnings}) {
    for (const auto& warning : *warnings)
      html += "<p class=\"detail\">" + page_text(warning) + "</p>";
  }
  if (!html.empty()) html = figure_block("Warnings", "", "", html, "wide");
  for (const auto& [title, rows] : results_tables(run.estimates)) html += table_html(title, rows);
  for (const auto& [title, rows] : result_tables(run.results)) html += table_html(title, rows);
  std::vector<std::pair<std::string, curve_points>> curves{
      {run.results.by_site.empty() ? "first site" : "together", run.curve()}};
  for (const auto& [site, result] : run.results.by_site) curves.emplace_back(site, result.curve);
  table_rows inputs{{"what", "value"}};
  for (const std::string time : {"submitted", "ended"})
    inputs.push_back({time + " (UTC)", minute_text(run.state.value(time, wall_time{0}))});
  inputs.push_back({"tags", messages::listed(run.state.value("tags", names()))});
  for (const auto& [name, value] : inputs_of(run)) inputs.push_back({name, value});
  const auto* sentence = sites_with_trained_rows(run.results).empty()
                             ? "On the held-out rows."
                             : "On this run's held-out rows, which may include trained rows.";
  return html + curves_html(curves, sentence) + table_html("Plan and data", inputs);
}

std::string result_html(const known_run& run) {
  return document_html("run " + short_id(run.plan.id), run.plan.label, run_html(run));
}

std::string document_html(const std::string& over, const std::string& title,
                          const std::string& body) {
  return "<!DOCTYPE html>\n<html lang=\"en\"><meta charset=\"utf-8\"/><meta name=\"viewport\" "
         "content=\"width=device-width\"/><title>" +
         page_text(title) + "</title><style>" +
         std::string(page_style()).append(embedded::page_css) +
         "</style><main><header><p class=\"over\">Starling · " + page_text(over) + "</p><h1>" +
         page_text(title) + "</h1></header><div class=\"plots\">" + body + "</div></main></html>\n";
}

}  // namespace starling::deploy::federation
