#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "actors/privacy/ledger/ledger_file_driver.hpp"

namespace starling::actors {

/// One host's part of the data. The hosts of a division have different rows.
struct ledger_share {
  std::string division;            ///< Safe as the name of a file.
  std::vector<std::string> names;  ///< Steps under any of these are this host's. In ASCII.
};

/// The default ledger of a data set, as one of the runs and hosts that share it sees it.
///
/// The file has the total of the row on which most was spent. A division adds to it the steps of
/// its host that took most, and LEDGER.hosts/DIVISION has those of each host. A host sees the total
/// without the steps by which it is behind that one.
///
/// Data of several tables also charge the ledgers that these have, and have spent as much as any.
/// Any number of objects and processes may share a path. One object is not thread-safe.
class shared_ledger {
 public:
  using outcome = ledger_file::outcome;

  explicit shared_ledger(const std::filesystem::path& path, std::optional<ledger_share> share = {});

  [[nodiscard]] outcome read() const;
  /// As `ledger_file::charge`.
  outcome charge(const optimizers::ledger_charge& charge,
                 const optimizers::privacy_ledger& known = {});

  [[nodiscard]] const std::filesystem::path& path() const { return file_.path(); }

 private:
  [[nodiscard]] outcome with_tables(optimizers::privacy_ledger ledger) const;

  ledger_file file_;
  std::optional<ledger_share> share_;
  std::vector<ledger_file> tables_;
  optimizers::ledger_guard guard_;
};

}  // namespace starling::actors
