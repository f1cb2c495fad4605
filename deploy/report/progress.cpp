#include "deploy/report/progress.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <ostream>
#include <utility>

#include "deploy/report/figures/figures.hpp"
#include "deploy/report/privacy/privacy_report.hpp"
#include "deploy/report/search/best_point.hpp"

namespace starling::deploy {

namespace {

constexpr double redraw_seconds_min = 0.1;

std::string ascii(measure unit, double value) {
  return describe(unit, value, "-");
}

std::string count(std::uint64_t n) {
  return ascii(measure::count, static_cast<double>(n));
}

/// A bar that is filled in eighths of a cell.
std::string progress_bar(double share, std::size_t cells) {
  constexpr std::array<const char*, 8> eighths = {" ", "▏", "▎", "▍", "▌", "▋", "▊", "▉"};
  const auto filled =
      static_cast<std::size_t>(std::clamp(share, 0.0, 1.0) * static_cast<double>(cells * 8));
  std::string out;
  for (std::size_t cell = 0; cell < cells; ++cell) {
    const std::size_t here = filled > cell * 8 ? std::min<std::size_t>(filled - cell * 8, 8) : 0;
    out += here == 8 ? "█" : eighths[here];
  }
  return out;
}

/// How many columns UTF-8 text takes.
std::size_t columns_of(std::string_view text) {
  const auto begins = [](char c) { return (c & 0xC0) != 0x80; };
  return static_cast<std::size_t>(std::ranges::count_if(text, begins));
}

/// Those figures that there is room for, each whole.
std::string fitted(const std::vector<std::string>& figures, std::size_t room) {
  std::string out;
  for (const auto& one : figures) {
    const std::string more = (out.empty() ? "" : "  ") + one;
    if (columns_of(out) + columns_of(more) <= room) out += more;
  }
  return out;
}

/// Where particles look for the least value there is no accuracy, but a crowd.
bool of_particles(const round_report& r) {
  return r.evaluations > 0;
}

std::string figures(const round_report& r) {
  if (r.reinforcement) {
    const bool evaluated = !std::isnan(r.loss);
    return (evaluated ? "return " + ascii(measure::real, 0 - r.loss) : "not evaluated") +
           (std::isnan(r.accuracy) ? "" : "  success " + ascii(measure::fraction, r.accuracy)) +
           (std::isnan(r.epsilon) ? "" : "  " + round_epsilon_text(r));
  }
  if (!of_particles(r)) {
    return "loss " + ascii(measure::real, r.loss) + "  accuracy " +
           ascii(measure::fraction, r.accuracy) +
           (std::isnan(r.epsilon) ? "" : "  " + round_epsilon_text(r));
  }
  const double rate = r.seconds > 0 ? static_cast<double>(r.evaluations) / r.seconds : 0;
  return "best " + ascii(measure::real, r.loss) + "  median " +
         ascii(measure::real, r.loss_median) + "  diversity " +
         ascii(measure::fraction, r.diversity) +
         (std::isnan(r.accuracy) ? "" : "  accuracy " + ascii(measure::fraction, r.accuracy)) +
         "  " + ascii(measure::count, rate) + " evaluations/s";
}

std::vector<std::string> search_figures(const round_report& r, std::uint64_t rounds_max) {
  const bool counts_rounds = r.search->budget == 0 && rounds_max > 0;
  return {
      "evaluations " + evaluations_text(*r.search), "best " + ascii(measure::real, r.loss),
      "round " + std::to_string(r.round) + (counts_rounds ? "/" + std::to_string(rounds_max) : ""),
      "workers " + std::to_string(r.live_nodes)};
}

std::string plain_line(const round_report& r, std::uint64_t rounds_max) {
  if (r.search) return fitted(search_figures(r, rounds_max), SIZE_MAX) + '\n';
  std::string out = "round " + std::to_string(r.round);
  if (rounds_max > 0) out += "/" + std::to_string(rounds_max);
  const auto if_any = [](const char* label, std::uint64_t n) {
    return n > 0 ? label + std::to_string(n) : std::string();
  };
  return out + "  " + figures(r) + "  accepted " + std::to_string(r.used.value_or(r.accepted)) +
         (r.down_weighted() > 0 ? " (" + std::to_string(r.down_weighted()) + " down-weighted)"
                                : "") +
         "  rejected " + std::to_string(r.rejected()) + if_any("  silent ", r.silent) +
         if_any("  failed ", r.failed) + (r.guarantee_lost ? "  guarantee lost" : "") +
         (r.committed.empty()
              ? ""
              : "  committed " + r.committed.substr(0, 8) + " in term " + std::to_string(r.term)) +
         "  live " + std::to_string(r.live_nodes) + "  " + ascii(measure::seconds, r.seconds) +
         "  " + ascii(measure::bytes, static_cast<double>(r.bytes)) + "\n";
}

}  // namespace

progress::progress(std::ostream& out, progress_options options)
    : out_(out),
      options_(std::move(options)),
      loss_(std::numeric_limits<double>::quiet_NaN()),
      accuracy_(loss_) {}

void progress::on_round(const round_report& report, std::uint64_t rounds_max) {
  if (!options_.terminal) return add_line(report, rounds_max);
  if (std::isfinite(report.loss)) loss_ = report.loss;
  if (std::isfinite(report.accuracy)) accuracy_ = report.accuracy;
  refused_ += report.rejected();
  ++rounds_;
  if (options_.elapsed) {
    seconds_ = options_.elapsed().count();
  } else if (std::isfinite(report.seconds)) {
    seconds_ += report.seconds;
  }
  const bool last = report.round == rounds_max ||
                    (report.search && report.search->evaluations == report.search->budget);
  evaluations_ += report.evaluations;
  if (of_particles(report) && !report.search) add_row(report, rounds_max);
  if (options_.elapsed && drawn_at_ >= 0 && !last && seconds_ - drawn_at_ < redraw_seconds_min) {
    return;
  }
  drawn_at_ = seconds_;
  // A line that fills the last column leaves the cursor on it, and what clears the rest of the line
  // takes that character, too. Ctrl-C shows as ^C behind the line, and must not begin another.
  constexpr std::size_t spare = 3;
  const std::size_t room = options_.columns - std::min(options_.columns, spare);
  out_ << '\r' << bar_line(report, rounds_max, room) << "\x1b[K" << std::flush;
}

void progress::add_line(const round_report& report, std::uint64_t rounds_max) {
  const double now = options_.elapsed ? options_.elapsed().count() : 0;
  const bool due =
      drawn_at_ < 0 || report.round == rounds_max || now - drawn_at_ >= options_.line_seconds_min;
  held_back_ = plain_line(report, rounds_max);
  if (!due) return;
  drawn_at_ = now;
  out_ << std::exchange(held_back_, {}) << std::flush;
}

/// About twenty rows of a table grow above the bar.
void progress::add_row(const round_report& report, std::uint64_t rounds_max) {
  constexpr std::uint64_t rows = 20;
  const auto column = [](const std::string& text, std::size_t width) {
    return (text.size() < width ? std::string(width - text.size(), ' ') : " ") + text;
  };
  if (rows_ == 0) {
    out_ << "\r\x1b[K     round        best      median  diversity  evaluations/s\n";
  }
  if (report.round < rounds_max && report.round * rows < rows_ * rounds_max) return;
  rows_ = std::max(rows_ + 1, report.round * rows / std::max<std::uint64_t>(rounds_max, 1));
  const double passed = seconds_ - row_seconds_;
  const double rate =
      passed > 0 ? static_cast<double>(evaluations_ - row_evaluations_) / passed : 0;
  row_seconds_ = seconds_;
  row_evaluations_ = evaluations_;
  out_ << "\r\x1b[K" << column(grouped(report.round), 10)
       << column(ascii(measure::real, report.loss), 12)
       << column(ascii(measure::real, report.loss_median), 12)
       << column(ascii(measure::fraction, report.diversity), 11)
       << column(ascii(measure::count, rate), 15) << '\n';
}

std::vector<std::string> progress::figures(const round_report& report,
                                           std::uint64_t rounds_max) const {
  const std::string of = rounds_max > 0 ? "/" + std::to_string(rounds_max) : "";
  std::vector<std::string> all{
      std::to_string(report.round) + of,
      (of_particles(report) ? "best " : "loss ") + ascii(measure::real, loss_)};
  if (report.reinforcement) all.back() = "return " + ascii(measure::real, 0 - loss_);
  if (std::isfinite(accuracy_)) {
    all.push_back((report.reinforcement ? "success " : "acc ") +
                  ascii(measure::fraction, accuracy_));
  }
  if (!std::isnan(report.epsilon)) all.push_back(round_epsilon_text(report));
  if (refused_ > 0) all.push_back("rejected " + count(refused_));
  if (!(seconds_ > 0)) return all;
  const double rate = static_cast<double>(rounds_) / seconds_;
  if (rounds_max > report.round) {
    const auto left = static_cast<double>(rounds_max - report.round);
    all.push_back(ascii(measure::seconds, left / rate) + " left");
  }
  all.push_back(ascii(measure::count, rate) + " rounds/s");
  return all;
}

/// Where there is little room the bar is shorter, then figures are left out.
std::string progress::bar_line(const round_report& report, std::uint64_t rounds_max,
                               std::size_t room) const {
  constexpr std::size_t cells_max = 20;
  constexpr std::size_t room_min = 30;  // for any bar at all
  const auto all = report.search ? search_figures(report, rounds_max) : figures(report, rounds_max);
  if (rounds_max == 0 || room < room_min) return fitted(all, room);
  const bool wide = columns_of(fitted(all, room)) + cells_max + 1 <= room;
  const std::size_t cells = wide ? cells_max : cells_max / 2;
  double share = static_cast<double>(report.round) / static_cast<double>(rounds_max);
  if (const auto& counts = report.search; counts && counts->budget > 0)
    share = std::max(
        share, static_cast<double>(counts->evaluations) / static_cast<double>(counts->budget));
  return progress_bar(share, cells) + ' ' + fitted(all, room - cells - 1);
}

void progress::finish(const run_result& result, std::string_view diagnosis) {
  if (options_.terminal && drawn_at_ >= 0) out_ << '\n';
  out_ << std::exchange(held_back_, {});  // the last round, where the run ended before its time
  out_ << to_string(result.stopped_by) << " after " << grouped(result.rounds)
       << (result.rounds == 1 ? " round" : " rounds") << " in "
       << ascii(measure::seconds, result.seconds);
  const std::string why = printable(diagnosis.empty() ? result.detail : diagnosis);
  if (!why.empty()) out_ << ": " << why;
  out_ << '\n' << std::flush;
}

}  // namespace starling::deploy
