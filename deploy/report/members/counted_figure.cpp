#include "deploy/report/members/counted_figure.hpp"

#include <algorithm>
#include <cmath>
#include <vector>

#include "deploy/report/figures/figures.hpp"
#include "deploy/report/figures/node_names.hpp"
#include "deploy/report/page/axis.hpp"
#include "deploy/report/page/markup.hpp"
#include "deploy/report/page/plots.hpp"

namespace starling::deploy {

namespace {

constexpr std::size_t rows_max = 24;
constexpr double width = 560;
constexpr double pitch = 24;
constexpr double bar_height = 14;
constexpr double head = 20;
constexpr double bars_right = 300;
constexpr double course_left = 362;
constexpr double course_right = 552;

struct row {
  std::size_t node = 0;
  bool liar = false;
  double counted = 0;  ///< NaN: it was never heard.
  std::string label{};
  bool seat = false;
};

/// Where the bars begin, behind the longest label.
double left_of_bars(const std::vector<row>& rows) {
  constexpr double character = 6.2;
  double left = 92;
  for (const row& r : rows) {
    left = std::max(left, 12 + character * static_cast<double>(r.label.size()));
  }
  return std::min(left, 220.0);
}

std::vector<row> rows_of(const run_result& r, const std::set<std::string>& seats) {
  std::vector<row> rows;
  for (std::size_t i = 0; i < r.counted.mean.size(); ++i) {
    const messages::node_id id{static_cast<std::uint32_t>(i)};
    const bool liar = std::ranges::find(r.adversaries, id) != r.adversaries.end();
    rows.push_back(
        {i, liar, r.counted.mean[i].counted(), node_label(r, i), seats.contains(group_name(r, i))});
  }
  if (rows.size() <= rows_max) return rows;
  const auto rank = [](const row& x) {
    return std::pair(!x.liar, std::isnan(x.counted) ? 0.0 : x.counted);
  };
  std::ranges::stable_sort(rows, {}, rank);
  rows.resize(rows_max);
  std::ranges::sort(rows, {}, &row::node);
  return rows;
}

/// How it went over the rounds, between `top` and `floor`; `most` is at the top.
std::string course(const std::vector<float>& over_rounds, double most, double top, double floor) {
  const auto places = static_cast<double>(over_rounds.size());
  std::string out;
  std::string points;
  std::size_t count = 0;
  const auto end_line = [&] {
    if (count == 1) points += " " + points;  // a line of one point is seen as a dot
    if (count > 0) out += "<polyline class=\"line thin\" points=\"" + points + "\"/>";
    points.clear();
    count = 0;
  };
  for (std::size_t i = 0; i < over_rounds.size(); ++i) {
    if (!std::isfinite(over_rounds[i])) {
      end_line();
      continue;
    }
    const double x =
        course_left + (static_cast<double>(i) + 0.5) / places * (course_right - course_left);
    const double y = floor - std::clamp(over_rounds[i] / most, 0.0, 1.0) * (floor - top);
    points += (count++ == 0 ? "" : " ") + px(x) + "," + px(y);
  }
  end_line();
  return out;
}

std::string draw_row(const row& r, const counted_run& counted, const axis& scale, double most,
                     double bars_left, double top) {
  const double base = top + bar_height;
  const std::string figure = std::isnan(r.counted)
                                 ? (r.seat ? "slot without a guest" : "no update")
                                 : fixed(100 * r.counted, r.counted < 0.0995 ? 1 : 0) + " %";
  std::string out =
      "<g class=\"" + std::string(r.liar ? "adversary" : "peer") + "\"><title>" + escaped(r.label) +
      ": " + figure + "</title>" +
      svg_text(bars_left - 8, base - 3, r.liar ? "tick end marked" : "tick end", r.label);
  double end = bars_left;
  if (r.counted > 0) {
    end += scale.position(r.counted) * (bars_right - bars_left);
    out += svg_rect(bars_left, top, std::max(end - bars_left, 1.0), bar_height, "bar");
  }
  out += svg_text(end + 6, base - 3, "tick", figure);
  out += svg_line(course_left, base, course_right, base, "grid");
  return out + course(counted.over_rounds[r.node], most, top - 4, base) + "</g>";
}

/// The greatest figure that is drawn, at least an equal share.
double greatest(const std::vector<row>& rows, const counted_run& counted, bool over_rounds) {
  double most = 1;
  for (const row& r : rows) {
    if (!over_rounds && std::isfinite(r.counted)) most = std::max(most, r.counted);
    if (!over_rounds) continue;
    for (const float x : counted.over_rounds[r.node]) {
      if (std::isfinite(x)) most = std::max(most, double{x});
    }
  }
  return most;
}

std::string draw(const std::vector<row>& rows, const run_result& r) {
  const axis scale = axis::exact(0, greatest(rows, r.counted, false), {.unit = measure::fraction});
  const double most = greatest(rows, r.counted, true);
  const double floor = head + pitch * static_cast<double>(rows.size());
  const double bars_left = left_of_bars(rows);
  const double equal = bars_left + scale.position(1) * (bars_right - bars_left);
  std::string out = "<svg viewBox=\"0 0 " + px(width) + " " + px(floor + 4) +
                    "\" class=\"rows\" role=\"img\" aria-label=\"How much each node counted\">";
  out += svg_text(equal, head - 9, "tick mid", "equal share");
  out += svg_text((course_left + course_right) / 2, head - 9, "tick mid", "over the rounds");
  double top = head;
  for (const row& one : rows) {
    out += draw_row(one, r.counted, scale, most, bars_left, top + 3);
    top += pitch;
  }
  return out + svg_line(equal, head - 4, equal, floor, "equal") + "</svg>";
}

}  // namespace

std::string counted_figure(const run_result& result, const std::set<std::string>& seats) {
  if (result.counted.mean.empty()) return "";
  const std::vector<row> rows = rows_of(result, seats);
  std::string sentence =
      "Each node's influence on the honest nodes' aggregates: 100 % is an equal share, 0 % is "
      "excluded.";
  const auto light = [](const counted_node& n) {
    return n.weighted > 0 && n.weighted < n.equal / 2;
  };
  if (std::ranges::any_of(result.counted.mean, light)) {
    sentence += " Nodes with few examples have a small weight; that does not keep them out.";
  }
  if (!result.host.empty()) sentence += " As aggregated on host " + printable(result.host) + '.';
  if (rows.size() < result.counted.mean.size()) {
    sentence += " The adversaries and those that counted least, " + std::to_string(rows.size()) +
                " of " + grouped(result.counted.mean.size()) + " nodes.";
  }
  std::vector<legend_entry> legend = {{"peer", "honest node"}};
  if (result.adversaries.empty()) legend.clear();
  if (!result.adversaries.empty()) legend.push_back({"adversary", "adversary"});
  return figure_block("Influence by node", sentence, legend.empty() ? "" : draw_legend(legend),
                      draw(rows, result));
}

}  // namespace starling::deploy
