#include "deploy/programs/results/results_figures.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <vector>

#include "deploy/report/page/axis.hpp"
#include "deploy/report/page/markup.hpp"
#include "deploy/report/page/plots.hpp"

namespace starling::deploy {
namespace {

using programs::result_table;

constexpr double result_plot_right = 545;
constexpr double result_plot_line = 24;
constexpr double result_labels_right = 170;

std::string result_svg(double height, const std::string& name, const std::string& content) {
  return R"(<svg class="rows" role="img" aria-label=")" + escaped(printable(name)) +
         R"(" viewBox="0 0 560 )" + px(height) + "\">" + content + "</svg>";
}

/// The label of the line at `y`, cut to the width of the margin.
std::string result_row_label(double y, std::string name) {
  constexpr std::size_t bytes_max = 26;
  if (name.size() > bytes_max) {
    auto end = bytes_max - 1;
    while (end > 0 && (static_cast<unsigned char>(name[end]) & 0xc0U) == 0x80) --end;
    name = name.substr(0, end) + "…";
  }
  return svg_text(result_labels_right - 10, y + 4, "tick end", printable(name));
}

/// Ticks at ratios that people read, for an axis of their logarithms.
std::vector<tick> ratio_ticks(const axis& logarithms) {
  const double span = logarithms.high() - logarithms.low();
  std::vector<tick> ticks;
  if (span < 1.5) {
    ticks = axis::exact(std::exp(logarithms.low()), std::exp(logarithms.high()), {}).ticks();
  } else {
    const double base = span < 6 ? 2 : std::pow(10, std::ceil(std::min(span, 700.0) / 14));
    for (int power = -9; power <= 9; ++power) {
      ticks.push_back({std::pow(base, power), programs::number_text(std::pow(base, power))});
    }
  }
  for (auto& one : ticks) one.value = std::log(one.value);
  std::erase_if(ticks, [&](const tick& one) {
    return one.value < logarithms.low() || one.value > logarithms.high();
  });
  return ticks;
}

std::string forest_plot(const result_table& table, const std::string& title = "Forest plot",
                        const std::string& more = "") {
  const auto names = table.texts("name");
  const auto estimate = table.numbers("estimate");
  const auto lower = table.numbers("lower");
  const auto upper = table.numbers("upper");
  const auto ratio =
      std::ranges::find_if(table.columns, [](const auto& one) { return one.ends_with("_ratio"); });
  std::vector<std::size_t> shown;
  double low = 0;
  double high = 0;
  for (std::size_t i = 0; i < names.size(); ++i) {
    if ((i == 0 && names[i] == "Intercept") || !std::isfinite(upper[i] - lower[i])) continue;
    shown.push_back(i);
    low = std::min(low, lower[i]);
    high = std::max(high, upper[i]);
  }
  if (shown.empty()) return "";
  const auto scale = axis::exact(low - (high - low) / 20, high + (high - low) / 20, {});
  const auto x = [&](double value) {
    return std::lerp(result_labels_right, result_plot_right, scale.position(value));
  };
  const double bottom = result_plot_line * static_cast<double>(shown.size());
  const bool ratios = ratio != table.columns.end();
  std::string svg;
  for (const auto& one : ratios ? ratio_ticks(scale) : scale.ticks()) {
    svg += svg_line(x(one.value), 0, x(one.value), bottom, "grid");
    svg += svg_text(x(one.value), bottom + 16, "tick mid", one.label);
  }
  svg += svg_line(x(0), 0, x(0), bottom, "equal");
  double y = result_plot_line / 2;
  for (const auto i : shown) {
    svg += result_row_label(y, names[i]);
    svg += svg_line(x(lower[i]), y, x(upper[i]), y, "line accent");
    svg += svg_rect(x(estimate[i]) - 3.5, y - 3.5, 7, 7, "dot accent");
    y += result_plot_line;
  }
  auto what = ratios ? *ratio : "estimate";
  std::ranges::replace(what, '_', ' ');
  return figure_block(title,
                      "The " + what + " with its 95 % confidence interval" +
                          (ratios ? ", on a logarithmic axis." : ".") + more,
                      "", result_svg(bottom + 24, title, svg));
}

/// One plot for each term: the sites' own estimates, then the pooled one.
std::string site_forest_plots(const programs::program_results& results,
                              const result_table& heterogeneity) {
  const auto& pooled = results.table("coefficients");
  const auto names = heterogeneity.texts("name");
  std::string figures;
  for (std::size_t i = 0; i < std::min<std::size_t>(names.size(), 30); ++i) {
    if (names[i] == "Intercept") continue;
    result_table lines{"", pooled.columns};
    for (const auto& row : results.table("site_coefficients").rows) {
      if (row.at(1) == programs::result_cell(names[i]))
        lines.rows.emplace_back(row.begin() + 1, row.end())[0] = row[0];
    }
    lines.rows.emplace_back(pooled.rows.at(i))[0] = "all sites";
    figures += forest_plot(
        lines, printable(names[i]) + " by site",
        " Heterogeneity: I² = " +
            programs::number_text(std::round(100 * heterogeneity.numbers("i_squared")[i])) +
            " %, p = " + describe(measure::real, heterogeneity.numbers("p_value")[i]) + '.');
  }
  return figures;
}

std::string calibration_plot(const result_table& table) {
  const auto x = [](double risk) { return std::lerp(150.0, 430.0, risk); };
  const auto y = [](double risk) { return std::lerp(288.0, 8.0, risk); };
  std::string svg = svg_line(x(0), y(0), x(1), y(1), "equal") +
                    svg_text(x(0.5), y(0) + 34, "tick mid", "predicted") +
                    svg_text(x(0) - 50, y(0.5) + 4, "tick end", "observed");
  for (int percent = 0; percent <= 100; percent += 25) {
    const double at = percent / 100.0;
    svg += svg_line(x(0), y(at), x(1), y(at), "grid");
    svg += svg_text(x(0) - 6, y(at) + 4, "tick end", std::to_string(percent) + " %");
    svg += svg_text(x(at), y(0) + 16, "tick mid", std::to_string(percent) + " %");
  }
  const auto predicted = table.numbers("predicted"), observed = table.numbers("observed");
  for (std::size_t i = 0; i < predicted.size(); ++i)
    svg += svg_rect(x(predicted[i]) - 3.5, y(observed[i]) - 3.5, 7, 7, "dot accent");
  return figure_block("Calibration", "The risk in each group of rows.", "",
                      result_svg(330, "Calibration", svg));
}

/// The rows of each distinct label, in the order of first appearance.
auto rows_by_label(const std::vector<std::string>& labels) {
  std::vector<std::vector<std::size_t>> groups;
  std::map<std::string, std::size_t> places;
  for (std::size_t i = 0; i < labels.size(); ++i) {
    const auto place = places.emplace(labels[i], groups.size()).first->second;
    groups.resize(places.size());
    groups[place].push_back(i);
  }
  return groups;
}

std::string survival_curves(const result_table& table) {
  constexpr double left = 46;
  constexpr double bottom = 290;
  const auto groups = table.texts("group");
  const auto time = table.numbers("time");
  const auto survival = table.numbers("survival");
  const auto lower = table.numbers("lower");
  const auto upper = table.numbers("upper");
  const auto scale = axis::exact(0, *std::ranges::max_element(time), {});
  const auto x = [&](double t) { return std::lerp(left, result_plot_right, scale.position(t)); };
  const auto y = [](double fraction) { return std::lerp(bottom, 8.0, fraction); };
  std::string svg = svg_text((left + result_plot_right) / 2, bottom + 34, "tick mid", "time");
  for (const auto& one : scale.ticks()) {
    svg += svg_text(x(one.value), bottom + 16, "tick mid", one.label);
  }
  for (int percent = 0; percent <= 100; percent += 25) {
    svg += svg_line(left, y(percent / 100.0), result_plot_right, y(percent / 100.0), "grid");
    svg += svg_text(left - 6, y(percent / 100.0) + 4, "tick end", std::to_string(percent) + " %");
  }
  std::vector<legend_entry> legend;
  for (const auto& rows : rows_by_label(groups)) {
    const auto tone = "run" + std::to_string(legend.size() % 8);
    legend.push_back({tone, printable(groups[rows.front()])});
    std::string line = "M" + px(x(0)) + ' ' + px(y(1));
    std::string band;
    for (std::size_t k = 0; k < rows.size(); ++k) {
      const auto i = rows[k];
      line.append("H").append(px(x(time[i]))).append("V").append(px(y(survival[i])));
      if (k + 1 == rows.size() || std::isnan(lower[i])) continue;
      band.append("M").append(px(x(time[i]))).append(" ").append(px(y(upper[i])));
      band.append("H").append(px(x(time[rows[k + 1]]))).append("V").append(px(y(lower[i])));
      band.append("H").append(px(x(time[i]))).append("Z");
    }
    svg.append(R"(<path class="band )").append(tone).append(R"(" d=")").append(band).append("\"/>");
    svg.append(R"(<path class="line )").append(tone).append(R"(" d=")").append(line).append("\"/>");
  }
  return figure_block("Survival curves",
                      "Kaplan-Meier estimates on the time grid, with 95 % confidence intervals.",
                      draw_legend(legend), result_svg(bottom + 42, "Survival curves", svg));
}

std::string result_bars(const std::string& title, const std::string& sentence,
                        const std::vector<std::string>& labels, const std::vector<double>& values) {
  constexpr std::size_t bars_max = 100;
  double longest = 0;
  for (const double one : values) longest = std::fmax(longest, one);
  if (!std::isfinite(longest) || longest <= 0) return "";
  std::string svg;
  double y = result_plot_line / 2;
  for (std::size_t i = 0; i < std::min(values.size(), bars_max); ++i) {
    const double width = 320 * std::max(0.0, values[i]) / longest;
    const bool whole = values[i] == std::floor(values[i]);
    svg += result_row_label(y, labels[i]);
    svg += svg_rect(result_labels_right, y - 8, width, 16, "bar accent");
    svg += svg_text(result_labels_right + width + 6, y + 4, "tick",
                    std::isnan(values[i]) ? "withheld"
                    : whole               ? programs::number_text(values[i])
                                          : describe(measure::real, values[i]));
    y += result_plot_line;
  }
  return figure_block(printable(title),
                      sentence + (values.size() > bars_max ? " The first 100 are drawn." : ""), "",
                      result_svg(y, title, svg));
}

std::string result_histograms(const result_table& table) {
  auto columns = table.texts("column");
  const auto groups = table.texts("group");
  for (std::size_t i = 0; i < columns.size() && groups.front() != groups.back(); ++i) {
    columns[i].append(" (").append(groups[i]).append(")");
  }
  const auto bins = table.texts("bin");
  const auto counts = table.numbers("count");
  std::string figures;
  for (const auto& rows : rows_by_label(columns)) {
    std::vector<std::string> labels;
    std::vector<double> values;
    for (const auto i : rows) {
      labels.push_back(bins[i]);
      values.push_back(counts[i]);
    }
    figures +=
        result_bars(columns[rows.front()], "Rows at the sites that took part.", labels, values);
  }
  return figures;
}

}  // namespace

std::string results_figures(const programs::program_results& results) {
  std::string figures;
  for (const auto& table : results.tables) {
    if (table.rows.empty()) continue;
    if (table.name == "coefficients") {
      figures += forest_plot(table);
    } else if (table.name == "heterogeneity") {
      figures += site_forest_plots(results, table);
    } else if (table.name == "calibration") {
      figures += calibration_plot(table);
    } else if (table.name == "survival") {
      figures += survival_curves(table);
    } else if (table.name == "histogram") {
      figures += result_histograms(table);
    } else if (table.name == "importance") {
      figures += result_bars("Importance", "Each column's fraction of the gain of all splits.",
                             table.texts("name"), table.numbers("fraction"));
    } else if (table.name == "components") {
      figures += result_bars("Explained variance", "Each component's fraction of the variance.",
                             table.texts("component"), table.numbers("fraction"));
    }
  }
  return figures;
}

}  // namespace starling::deploy
