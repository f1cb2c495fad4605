#include "deploy/experiments/sweep/sweep_page.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <nlohmann/json.hpp>

#include "deploy/report/figures/figures.hpp"
#include "deploy/report/page/axis.hpp"
#include "deploy/report/page/markup.hpp"
#include "deploy/report/page/page_assets.hpp"
#include "deploy/report/page/search/comparison.hpp"

namespace starling::deploy {

namespace {

constexpr double width = 560;
constexpr double height = 262;
constexpr double top = 12;
constexpr double bottom = 218;
constexpr double left = 64;
constexpr double right = 546;

/// The losses of all runs in which a key had one of its values.
struct column {
  std::string value;
  std::vector<double> losses;  ///< Finite, as they are shown, the best first.
};

std::vector<column> columns_of(const sweep& s, std::size_t key) {
  std::vector<column> all;
  const bool by_validation = has_validation(s);
  const auto figures = figure_names_of(s);
  for (const auto& value : s.over[key].values) {
    all.push_back({printable(value), {}});
    for (const auto& run : s.runs) {
      if (run.values[key] != value || !run.found) continue;
      const double loss = ranking_loss(run, by_validation);
      if (std::isfinite(loss)) all.back().losses.push_back(loss);
    }
    std::ranges::sort(all.back().losses);
    for (double& loss : all.back().losses) loss = figures.shown(loss);
  }
  return all;
}

/// As much of it as has room; a character is one code point.
std::string shortened(const std::string& text, std::size_t room) {
  std::size_t count = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool begins = (text[i] & 0xC0) != 0x80;
    if (begins && ++count > room) return text.substr(0, i) + "…";
  }
  return text;
}

std::string tip(const std::vector<column>& columns, const std::string& name, double slot,
                const figure_names& figures) {
  nlohmann::json points = nlohmann::json::array();
  for (std::size_t i = 0; i < columns.size(); ++i) {
    nlohmann::json point = {px(left + slot * (static_cast<double>(i) + 0.5)),
                            name + ' ' + columns[i].value};
    const auto& losses = columns[i].losses;
    if (!losses.empty()) {
      point.push_back("best " + figures.loss + ": " + describe(measure::real, losses.front()));
    }
    if (losses.size() > 1) point.push_back("worst: " + describe(measure::real, losses.back()));
    points.push_back(std::move(point));
  }
  return " data-points=\"" + escaped(points.dump()) + '"';
}

/// A dot for each run, and a line through the best one of each value.
std::string effect(const std::vector<column>& columns, const std::string& name,
                   const figure_names& figures) {
  double low = std::numeric_limits<double>::infinity();
  double high = -low;
  for (const auto& one : columns) {
    if (one.losses.empty()) continue;
    low = std::min(low, std::ranges::min(one.losses));
    high = std::max(high, std::ranges::max(one.losses));
  }
  if (low > high) return "<p class=\"empty\">No run has a " + figures.loss + ".</p>";
  const axis losses(low, high, {.unit = measure::real, .may_be_log = low > 0});
  const double slot = (right - left) / static_cast<double>(columns.size());
  const auto y = [&](double loss) { return bottom - losses.position(loss) * (bottom - top); };
  std::string out = "<svg viewBox=\"0 0 " + px(width) + ' ' + px(height) +
                    "\" role=\"img\" aria-label=\"" + figures.title + " by " + escaped(name) + '"' +
                    tip(columns, name, slot, figures) + '>';
  for (const auto& mark : losses.ticks()) {
    out += svg_line(left, y(mark.value), right, y(mark.value), "grid") +
           svg_text(left - 8, y(mark.value) + 3.8, "tick end", mark.label);
  }
  out += svg_line(left, bottom, right, bottom, "base");
  constexpr double character = 6.6;
  const auto room = static_cast<std::size_t>(std::max(2.0, slot / character - 1));
  const std::size_t each = 1 + static_cast<std::size_t>(18 / slot);  // labels that have room
  std::string dots;
  std::string best;
  for (std::size_t i = 0; i < columns.size(); ++i) {
    const double x = left + slot * (static_cast<double>(i) + 0.5);
    if (i % each == 0) {
      out += svg_text(x, bottom + 18, "tick mid", shortened(columns[i].value, room));
    }
    for (const double loss : columns[i].losses) {
      dots += "<circle class=\"dot\" cx=\"" + px(x) + "\" cy=\"" + px(y(loss)) + "\" r=\"3.5\"/>";
    }
    if (columns[i].losses.empty()) continue;
    best += (best.empty() ? "" : " ") + px(x) + ',' + px(y(columns[i].losses.front()));
  }
  return out + svg_text((left + right) / 2, bottom + 37, "tick mid", name) +
         "<g class=\"accent\"><polyline class=\"line\" points=\"" + best + "\"/>" + dots +
         "</g><line class=\"guide\" x1=\"0\" y1=\"" + px(top) + "\" x2=\"0\" y2=\"" + px(bottom) +
         "\"/></svg>";
}

std::string effects(const sweep& s) {
  const auto names = short_names(s.over);
  const auto figures = figure_names_of(s);
  const std::string better = figures.higher_is_better ? "Higher" : "Lower";
  std::string out;
  for (std::size_t key = 0; key < s.over.size(); ++key) {
    if (s.over[key].values.size() < 2) continue;
    out +=
        figure_block(figures.title + " by " + printable(names[key]),
                     "Each dot is a run; the line joins the best ones. " + better + " is better.",
                     "", effect(columns_of(s, key), printable(names[key]), figures));
  }
  return out;
}

/// The curves of the best runs, as many as one figure takes.
std::string curves(const sweep& s) {
  compared_runs runs;
  std::vector<std::string> names;
  for (const auto i : best_first(s)) {
    if (!s.runs[i].found || runs.size() == compared_max) break;
    runs.push_back(&*s.runs[i].found);
    names.push_back(printable(in_words(s.over, s.runs[i].values)));
  }
  return runs.size() < 2 ? "" : comparison_figure(runs, "The best runs", names);
}

std::string row_of(const sweep_run& run, bool by_validation) {
  std::string out = "<tr>";
  const auto cell = [&out](const std::string& text) { out += "<td>" + text + "</td>"; };
  for (const auto& value : run.values) cell(escaped(printable(value)));
  if (!run.found) {
    out += by_validation ? "<td colspan=\"5\">" : "<td colspan=\"4\">";
    out += escaped(printable(run.why.empty() ? "did not run" : run.why));
    return out + "</td><td></td></tr>\n";
  }
  const run_result& r = run.found->result;
  if (by_validation) cell(escaped(describe(measure::real, ranking_loss(run, true))));
  cell(escaped(describe(measure::real, figure_names_of(r).shown(r.loss))));
  cell(escaped(describe(measure::fraction, r.accuracy)));
  cell(grouped(r.rounds) + (r.succeeded() ? "" : ", " + std::string(to_string(r.stopped_by))));
  cell(escaped(describe(measure::seconds, r.seconds)));
  cell("<a href=\"" + escaped(run.folder) + "/report.html\">" + escaped(run.folder) + "</a>");
  return out + "</tr>\n";
}

std::string table(const sweep& s) {
  std::string out = "<div class=\"scroll\"><table class=\"audit\"><thead><tr>";
  for (const auto& name : short_names(s.over)) out += "<th>" + escaped(printable(name)) + "</th>";
  const auto figures = figure_names_of(s);
  const bool by_validation = has_validation(s);
  if (by_validation) out += "<th>validation loss</th>";
  for (const char* head :
       {figures.loss.c_str(), figures.accuracy.c_str(), "rounds", "time", "report"}) {
    out += std::string("<th>") + head + "</th>";
  }
  out += "</tr></thead><tbody>\n";
  for (const auto i : best_first(s)) out += row_of(s.runs[i], by_validation);
  return figure_block("All runs",
                      "Best first, by the " + figures.loss +
                          (by_validation ? " on validation data." : " on held-out data."),
                      "", out + "</tbody></table></div>", "wide");
}

std::string header(const sweep& s) {
  const auto ran = std::ranges::count_if(s.runs, [](const auto& r) { return r.found.has_value(); });
  std::string out = "<header><p class=\"over\">Starling sweep</p><h1>" +
                    escaped(printable(s.name)) + "</h1><ul class=\"facts\"><li>Runs <b>" +
                    grouped(static_cast<std::uint64_t>(ran)) + " of " + grouped(s.runs.size()) +
                    "</b></li>";
  const auto& best = s.runs[best_first(s).front()];
  if (best.found) {
    out += "<li>Best <b>" + escaped(printable(in_words(s.over, best.values))) + "</b></li>";
  }
  return out + "</ul></header>\n";
}

}  // namespace

std::string sweep_page(const sweep& s) {
  return "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\"/>\n"
         "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; "
         "style-src 'unsafe-inline'; script-src 'unsafe-inline'\"/>\n"
         "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\"/>\n<title>" +
         escaped(printable(s.name)) + " – Starling sweep</title>\n<style>" +
         std::string(page_style()) + "\na { color: var(--accent); }</style>\n</head>\n<body>\n" +
         "<main>\n" + header(s) +
         (s.privacy.empty() ? "" : "<p class=\"detail\">" + escaped(s.privacy) + "</p>\n") +
         "<div class=\"plots\">\n" + effects(s) + curves(s) + table(s) +
         "</div>\n<footer>Beside this page: <code>sweep.csv</code> and a folder for each run."
         "</footer>\n</main>\n<script>" +
         std::string(page_script()) + "</script>\n</body>\n</html>\n";
}

}  // namespace starling::deploy
