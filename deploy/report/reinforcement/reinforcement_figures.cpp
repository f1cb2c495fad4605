#include "deploy/report/reinforcement/reinforcement_figures.hpp"

#include <algorithm>
#include <cmath>

#include "deploy/report/figures/figures.hpp"
#include "deploy/report/page/markup.hpp"
#include "deploy/report/page/round_buckets.hpp"
#include "deploy/report/page/round_plots.hpp"
#include "optimizers/core/metrics/fleet_replay.hpp"

namespace starling::deploy {

namespace {

using optimizers::fleet_replay;
using optimizers::recorded_trip;
using optimizers::robot::trip_state;

std::string return_figure(const run_result& result) {
  const auto parts = buckets(result, line_points_max);
  const auto negated = [&](merged how, double round_report::*loss) {
    return figures(result, parts, how,
                   [loss](const round_report& round) { return -(round.*loss); });
  };
  line_plot plot;
  plot.name = "Return over rounds";
  plot.x = along_rounds(result, parts);
  plot.y = {.unit = measure::real};
  plot.lines = {{"evaluation", "accent", negated(merged::mean, &round_report::loss)}};
  plot.band_low = series{"worst node", "accent", negated(merged::least, &round_report::loss_max)};
  plot.band_high =
      series{"best node", "accent", negated(merged::greatest, &round_report::loss_min)};
  std::vector<legend_entry> legend{{"accent", "the nodes' combined policy"},
                                   {"accent", "worst to best node", true}};
  if (result.samples > 0 && !result.privacy) {
    plot.lines.push_back({"training", "warm", negated(merged::mean, &round_report::train_loss)});
    legend.push_back({"warm", "in training, with exploration"});
  }
  return figure_block("Return", "The mean sum of an episode's rewards." + shared("point", parts),
                      draw_legend(legend), draw(plot));
}

std::string success_figure(const run_result& result) {
  if (std::isnan(result.accuracy)) return "";
  const auto parts = buckets(result, line_points_max);
  line_plot plot;
  plot.name = "Success rate over rounds";
  plot.x = along_rounds(result, parts);
  plot.y = {.unit = measure::fraction};
  plot.lines = {{"success", "accent", figures(result, parts, merged::mean, [](const auto& round) {
                   return round.accuracy;
                 })}};
  return figure_block(
      "Success rate",
      "The share of evaluation episodes that achieve the task." + shared("point", parts), "",
      draw(plot));
}

const char* tone_of_trip(trip_state outcome) {
  if (outcome == trip_state::collided) return "adversary";
  return outcome == trip_state::arrived ? "accent" : "duplicate";
}

/// Draws trips as lines, along which SVG's own animation moves the robots in a loop.
class arena_drawing {
 public:
  explicit arena_drawing(double arena) : scale_(side / arena) {}

  [[nodiscard]] std::string of(const std::vector<recorded_trip>& trips) const {
    std::string svg =
        "<svg class=\"arena\" role=\"img\" aria-label=\"Paths of the robots\" viewBox=\"0 0 " +
        px(side) + ' ' + px(side) + "\">" + svg_rect(0, 0, side, side, "sides");
    for (const auto& trip : trips) {
      svg += std::string("<g class=\"") + tone_of_trip(trip.outcome) +
             "\"><polyline class=\"trail\" points=\"" + places(trip, ' ') + "\"/>" + ending(trip) +
             moving_robot(trip) + "</g>";
    }
    return svg + "</svg>";
  }

 private:
  static constexpr double side = 480;
  static constexpr const char* loop = " dur=\"15s\" repeatCount=\"indefinite\"/>";

  [[nodiscard]] std::string place(optimizers::robot::point at) const {
    // Rounded as in run.json, so that a report that is drawn again is the same.
    const auto scaled = [this](double metres) { return std::round(100 * metres) / 100 * scale_; };
    return px(scaled(at.x)) + ',' + px(side - scaled(at.y));
  }

  [[nodiscard]] std::string places(const recorded_trip& trip, char separator) const {
    std::string all;
    for (const auto& at : trip.path) all += place(at) + separator;
    return all;
  }

  static std::string moment(std::size_t step) {
    return fixed(static_cast<double>(step) / fleet_replay::steps, 2);
  }

  [[nodiscard]] std::string ending(const recorded_trip& trip) const {
    const std::string at = place(trip.path.back());
    if (trip.outcome == trip_state::collided)
      return "<path class=\"line\" d=\"M" + at + "m-4,-4l8,8m0,-8l-8,8\"/>";
    return "<circle class=\"dot\" r=\"3\" transform=\"translate(" + at + ")\"/>";
  }

  [[nodiscard]] std::string moving_robot(const recorded_trip& trip) const {
    const std::size_t last_step = trip.first_step + trip.path.size() - 1;
    std::string moments = "0;";
    for (std::size_t step = trip.first_step; step <= last_step; ++step)
      moments += moment(step) + ';';
    return "<circle class=\"particle robot\" opacity=\"0\" r=\"" +
           px(optimizers::robot::radius * scale_) +
           "\"><animateMotion calcMode=\"linear\" keyTimes=\"" + moments + "1\" values=\"" +
           place(trip.path.front()) + ';' + places(trip, ';') + place(trip.path.back()) + '"' +
           loop +
           "<animate attributeName=\"opacity\" calcMode=\"discrete\" values=\"0;1;0\" "
           "keyTimes=\"0;" +
           moment(trip.first_step) + ';' + moment(last_step) + '"' + loop + "</circle>";
  }

  double scale_;  ///< Pixels per metre.
};

std::string fleet_figure(const std::string& title, const std::vector<recorded_trip>& trips,
                         double arena) {
  const auto counted = [&trips](trip_state ended, const char* word) {
    return legend_entry{
        tone_of_trip(ended),
        std::to_string(std::ranges::count(trips, ended, &recorded_trip::outcome)) + word};
  };
  const std::string sentence = "The first " + std::to_string(fleet_replay::steps) +
                               " steps of the evaluation. Each line is a trip.";
  return figure_block(title, sentence,
                      draw_legend({counted(trip_state::arrived, " arrived"),
                                   counted(trip_state::collided, " collided"),
                                   {tone_of_trip(trip_state::under_way), "unfinished"}}),
                      arena_drawing(arena).of(trips));
}

}  // namespace

std::string reinforcement_figures(const run_result& result) {
  std::string all = return_figure(result) + success_figure(result);
  if (const auto& replay = result.replay) {
    all += "<div class=\"plots\">";  // keeps the two side by side
    all += fleet_figure("The fleet before training", replay->before, replay->arena);
    all += fleet_figure("The fleet after training", replay->after, replay->arena) + "</div>";
  }
  return all + own_figures(result);
}

}  // namespace starling::deploy
