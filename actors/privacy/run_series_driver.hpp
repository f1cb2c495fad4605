#pragma once

#include <cstddef>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "actors/privacy/ledger_store_driver.hpp"

namespace starling::actors {

/// The private runs of a sweep or an attack grid. Each run with a default ledger is judged against
/// what that held before the series, and all are recorded in it. A ledger that is named, or that
/// has a limit of its own, judges all runs together. Not thread-safe.
class run_series {
 public:
  /// `folder` gets a copy of each default ledger. A series that is continued finds them there.
  explicit run_series(std::filesystem::path folder) : folder_(std::move(folder)) {}

  /// Plans one more run. Returns its default ledger; empty if it has none.
  /// Throws: invalid_swarm, for `privacy.ledger`.
  std::filesystem::path add(const swarm_options& options);
  /// Makes `starling run` a run of this series in the processes that this one starts from now on.
  /// No other thread may run.
  void pass_to_children() const;

  // These return the largest total of any ledger, with earlier runs; none without a ledger.
  [[nodiscard]] std::optional<double> planned_epsilon() const;
  [[nodiscard]] std::optional<double> spent_epsilon() const;
  /// Whether each run that was added has a ledger.
  [[nodiscard]] bool records_all() const { return unrecorded_ == 0; }
  /// The sentence that precedes the first run; empty without a ledger.
  [[nodiscard]] std::string statement() const;

 private:
  struct account {
    optimizers::privacy_ledger before;
    optimizers::privacy_ledger planned;
  };

  std::filesystem::path default_ledger_of(const swarm_options& options);

  std::filesystem::path folder_;
  std::map<std::filesystem::path, account> accounts_;  ///< By the ledger's file.
  double delta_ = 0;                                   ///< Of the first run with a ledger.
  std::size_t recorded_ = 0;
  std::size_t unrecorded_ = 0;
};

/// Returns the folder of the series whose run this process is; empty if it is none.
[[nodiscard]] std::filesystem::path series_folder_of_process();

/// Opens a default ledger for one run of the series in `folder`. If that is empty, or has no copy
/// of this ledger, the run is judged as any other.
[[nodiscard]] std::shared_ptr<ledger_store> open_series_store(const std::filesystem::path& ledger,
                                                              const std::filesystem::path& folder);

}  // namespace starling::actors
