#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <iosfwd>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/reports/run_result.hpp"

namespace starling::deploy {

struct progress_options {
  bool terminal = false;
  std::size_t columns = 80;  ///< Of the terminal; a longer line is shortened.
  /// Elsewhere: a round whose line would follow sooner than this has none, unless it is the first
  /// or the last. 0: each round has one.
  double line_seconds_min = 0;
  /// Wall time since the start, for rounds/s and the time left; where empty, the sum of the rounds'
  /// own seconds stands in.
  std::function<std::chrono::duration<double>()> elapsed;
};

/// Tells of a run while it goes on: on a terminal one line with a bar, redrawn at most ten times a
/// second, and for particles a table above it; otherwise lines, now and then. Not thread-safe.
class progress {
 public:
  progress(std::ostream& out, progress_options options);

  void on_round(const round_report& report, std::uint64_t rounds_max);
  /// Ends the line and says in one more how the run ended; a diagnosis tells more than `detail`.
  void finish(const run_result& result, std::string_view diagnosis = {});

 private:
  void add_line(const round_report& report, std::uint64_t rounds_max);
  void add_row(const round_report& report, std::uint64_t rounds_max);
  /// The most important first.
  [[nodiscard]] std::vector<std::string> figures(const round_report& report,
                                                 std::uint64_t rounds_max) const;
  [[nodiscard]] std::string bar_line(const round_report& report, std::uint64_t rounds_max,
                                     std::size_t room) const;

  std::ostream& out_;
  progress_options options_;
  double seconds_ = 0;     // since the start
  double drawn_at_ = -1;   // likewise; before the first drawing negative
  std::string held_back_;  // the line of the last round, where it was not due
  double loss_;            // last ones that were evaluated
  double accuracy_;
  std::uint64_t refused_ = 0;
  std::uint64_t rounds_ = 0;
  std::uint64_t rows_ = 0;         // of the table of particles
  std::uint64_t evaluations_ = 0;  // in all, and when the last row was added
  std::uint64_t row_evaluations_ = 0;
  double row_seconds_ = 0;
};

}  // namespace starling::deploy
