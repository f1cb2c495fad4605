#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "actors/core/plan/swarm_options.hpp"
#include "deploy/library/state/input_fingerprints.hpp"

namespace starling::deploy {

/// Whether an earlier start has taken this run to its end, and if so, a sentence that says so.
///
/// It has where `report` is that of the same swarm, with the same stopping conditions, and says
/// that it ended by one of them or because the other hosts had finished; or, if no report is
/// wanted, where `checkpoint` is of the last round.
std::optional<std::string> finished_before(const swarm_options& options,
                                           const std::optional<std::string>& report,
                                           const std::optional<std::string>& checkpoint);

/// What `--skip-finished` finds.
struct earlier_result {
  enum class kind : unsigned char {
    none,      ///< The run is to start or to go on, if only to write its report.
    finished,  ///< Its result exists.
    outdated,  ///< It has finished with another script or other data.
  };
  kind what = kind::none;
  std::string text{};  ///< A sentence that says so.
};

/// As `finished_before` for `own.report` and `own.resume`, but the fingerprints of the inputs must
/// be the same.
earlier_result find_earlier_result(const swarm_options& options, const process_files& own);

}  // namespace starling::deploy
