#include "deploy/server/federation/pages/hub_page.hpp"

#include "actors/federation/format/trained_rows.hpp"
#include "deploy/report/page/markup.hpp"

namespace starling::deploy::federation {

namespace {

std::string filter_value(const url_query& filters, const std::string& name) {
  return filters.contains(name) ? filters.find(name)->second : "";
}

std::string select_html(const std::string& name, const names& values, const url_query& filters) {
  auto html = "<select id=\"" + name + "\" name=\"" + name + "\" aria-label=\"" + name +
              R"("><option value="">any )" + name + "</option>";
  for (const auto& value : values)
    html += (value == filter_value(filters, name) ? "<option selected>" : "<option>") +
            page_text(value) + "</option>";
  return html + "</select>";
}

std::string search_html(const hub_overview& shown) {
  names projects;
  for (const auto& one : shown.projects) projects.push_back(one.at("name"));
  return R"(<form class="player" role="search"><input id="search" name="search" type="search" )"
         R"(aria-label="Search runs" placeholder="Name, tag, researcher, setting or id" value=")" +
         page_text(filter_value(shown.filters, "search")) + "\"/>" +
         select_html("project", projects, shown.filters) +
         select_html("state", {"waiting", "running", "finished", "failed", "denied", "stopped"},
                     shown.filters) +
         R"(<button id="find">Search</button><button form="chosen">Compare selected</button>)"
         R"(</form><form id="chosen" hidden></form>)";
}

std::string runs_html(const hub_overview& shown) {
  if (shown.runs.empty() && !shown.filters.empty())
    return figure_block("Runs", "", "", "<p class=\"empty\">No run matches</p>", "wide");
  auto html = table_html("Runs", runs_table(shown.runs), [&](std::size_t row) {
    const auto id = page_text(short_id(shown.runs[row].at("id")));
    return R"(<input type="checkbox" form="chosen" name="compare" id="choose-)" + id +
           "\" value=\"" + id + "\" aria-label=\"Select " + id + "\"/> " +
           link_html(id, {{"run", id}});
  });
  if (shown.older.empty()) return html;
  auto next = shown.filters;
  next.erase("before");
  next.emplace("before", shown.older);
  return html + "<p>" + link_html("Older runs", next) + "</p>";
}

std::string downloads_html(const known_run& run) {
  std::string html;
  const auto add = [&](const std::string& name, const char* attribute, const std::string& source) {
    const auto shown = page_text(name);
    html += "<button id=\"file-" + shown + "\" data-file=\"" + shown + "\" " + attribute + "=\"" +
            page_text(source) + "\">" + shown + "</button>";
  };
  for (const auto& [name, hashes] : run.results.files)
    add(name, "data-pieces", actors::as_text(hashes));
  for (const auto* name : {"run.json", "rounds.csv"}) {
    if (!run.results.files.contains(name))
      add(name, "data-from", "api/v1/federation/runs/" + run.plan.id + '/' + name);
  }
  return figure_block("Download",
                      "This page trusts the hub. To check the sites' signatures yourself: starling "
                      "federation fetch " +
                          short_id(run.plan.id) + " DIR",
                      "", controls_html(html), "wide");
}

}  // namespace

page_parts overview_page(const hub_overview& shown) {
  page_parts parts{
      {"search", search_html(shown)},
      {"runs", runs_html(shown)},
      {"curves",
       curves_html(shown.curves,
                   "Of the first runs above, on the held-out rows of their first site. A starting "
                   "model may have been trained on them; the run's own page says so.")}};
  for (const auto& [title, rows] : titled_tables{{"Projects", projects_table(shown.projects)},
                                                 {"Sites", sites_table(shown.sites)},
                                                 {"Grants", grants_table(shown.sites)},
                                                 {"Catalogue", catalogue_table(shown.sites)}}) {
    if (rows.size() > 1) parts.emplace_back(title, table_html(title, rows));
  }
  return parts;
}

page_parts run_page(const known_run& run) {
  const auto state = run.state.at("state").get<actors::federation::run_state>();
  const auto path = "api/v1/federation/runs/" + run.plan.id;
  const bool is_active = state == actors::federation::run_state::waiting ||
                         state == actors::federation::run_state::running;
  const auto button = is_active ? button_html("Stop", path + "/stop")
                      : state == actors::federation::run_state::finished
                          ? ""
                          : button_html("Resume", path + "/resume");
  table_rows log{{"time (UTC)", "event"}};
  for (const auto& line : run.state.at("log"))
    log.push_back({minute_text(line.at(0)), line.at(1).get<std::string>()});
  return {{"actions", controls_html(link_html("All runs", {}) + button)},
          {"run", table_html("Run", runs_table(json::array({run.state})))},
          {"files", run.results.by_site.empty() ? "" : downloads_html(run)},
          {"result", run_html(run)},
          {"log", table_html("Log", log)}};
}

page_parts comparison_page(const std::vector<known_run>& runs) {
  std::vector<std::pair<std::string, curve_points>> curves;
  std::string links = link_html("All runs", {}), tables;
  for (const auto& run : runs) {
    const auto id = short_id(run.plan.id);
    auto name = id + ' ' + run.plan.label;
    if (!sites_with_trained_rows(run.results).empty())
      name.append(" (").append(trained_rows_label) += ')';
    curves.emplace_back(name, run.curve());
    links += link_html(id, {{"run", id}});
    for (const auto& warning : run.results.warnings)
      tables.append("<p class=\"detail\">" + id + ": ").append(page_text(warning)) += "</p>";
  }
  for (const auto& [title, rows] : comparison_tables(runs)) tables += table_html(title, rows);
  return {{"actions", controls_html(links)},
          {"curves", curves_html(curves,
                                 "On the held-out rows of all sites, or of the first while a run "
                                 "has no result. Up to eight runs.")},
          {"tables", tables}};
}

}  // namespace starling::deploy::federation
