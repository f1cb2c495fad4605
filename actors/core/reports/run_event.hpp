#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <span>
#include <string>
#include <string_view>

#include "actors/core/reports/run_result.hpp"
#include "messages/types/run_cause.hpp"

namespace starling {

/// What a run tells whatever started it. See docs/reference/events.md.
struct run_event {
  enum class kind : unsigned char {
    started,  ///< It reads its data, and may wait for other hosts.
    working,  ///< The rounds begin.
    round_closed,
    host_lost,
    host_rejected,
    warning,
    remark,  ///< Anything else that the log shows.
    ended,   ///< The last one holds: a report may still fail to be written.
  };
  kind what = kind::remark;
  attribution why{};
  std::string host{};         ///< Where it arose; empty in one process.
  std::string other_hosts{};  ///< Those that it is about.
  std::string text{};         ///< For people. It may quote cells, so it stays at the site.
  bool succeeded = false;     ///< Of `ended`.

  std::uint64_t round = 0;
  double loss = std::numeric_limits<double>::quiet_NaN();
  double accuracy = std::numeric_limits<double>::quiet_NaN();
  std::uint64_t examples = 0;               ///< Behind the loss, the accuracy and the metrics.
  std::map<std::string, double> metrics{};  ///< Of `ended`: the program's own.
  std::map<std::string, double> phases{};   ///< Seconds so far: training, aggregation, waiting.
  std::string slowest{};                    ///< The host whose update came last.
  summed_arrays sums{};                     ///< Of `ended`.
};

std::string_view to_string(run_event::kind what);
std::string_view to_string(run_cause cause);
/// For whoever may not see the site's rows.
std::string_view public_sentence(run_cause cause);
std::span<const run_cause> all_run_causes();
/// `unspecified` for a name of a later release.
run_cause run_cause_named(std::string_view name);
/// Whether a host that ends so is not at fault itself.
bool follows_from_other_hosts(run_cause cause);

run_event closing_event(const round_report& round);
run_event ending_event(const run_result& result);
/// For a run that has thrown this.
run_event ending_event(const std::exception& error);

}  // namespace starling
