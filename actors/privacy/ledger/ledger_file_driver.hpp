#pragma once

#include <filesystem>
#include <optional>
#include <utility>

#include "messages/types/result.hpp"
#include "optimizers/privacy/ledger/privacy_ledger.hpp"

namespace starling::actors {

/// Returns `ledger` with the steps that only `known` has. Errors: they count in different units.
messages::result<optimizers::privacy_ledger, optimizers::ledger_error> with_known_steps(
    optimizers::privacy_ledger ledger, const optimizers::privacy_ledger& known);

/// The privacy ledger of one data set, on disk.
///
/// A change locks PATH.lock, reads the file again, and replaces it atomically, so any number of
/// objects and processes may share a path. One object is not thread-safe. A missing file is an
/// empty ledger, and the first change creates it and its directory. A damaged file is an error
/// and is never overwritten. Every error message names the path.
class ledger_file {
 public:
  using outcome = messages::result<optimizers::privacy_ledger, optimizers::ledger_error>;

  explicit ledger_file(std::filesystem::path path) : path_(std::move(path)) {}

  [[nodiscard]] outcome read() const;

  /// Records the steps and returns the new ledger, which is then on the disk. Their result may
  /// leave the host only after this has succeeded.
  ///
  /// `known`: another record of the same data. What the file lacks of it is added first.
  /// Cost: two calls of fsync.
  outcome charge(const optimizers::ledger_charge& charge,
                 const optimizers::privacy_ledger& known = {});
  /// Adds what the file lacks of another record of the same data. No limit refuses that.
  outcome take_over(const optimizers::privacy_ledger& known);

  /// Sets or removes the host's own limit.
  outcome set_limit(const std::optional<optimizers::privacy_budget>& limit);
  /// Errors: the ledger has entries in the other unit.
  outcome set_unit(optimizers::ledger_unit unit);

  [[nodiscard]] const std::filesystem::path& path() const { return path_; }

 private:
  std::filesystem::path path_;
  optimizers::ledger_guard guard_;
};

}  // namespace starling::actors
