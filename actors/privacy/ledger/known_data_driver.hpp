#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/privacy/ledger/privacy_ledger.hpp"

namespace starling::actors {

/// Keeps a budget with its data when that is renamed, moved, copied or extended.
///
/// LEDGER.data holds a fingerprint of the data. A missing `ledger` becomes a symbolic link to the
/// one in its folder whose data is the same, among those that `is_candidate` accepts.
///
/// Returns a sentence for the data's owner; empty if there is nothing to say.
/// Cost: it reads up to 256 MiB of a file, or lists a folder, unless that has not changed.
std::string recognise_data(
    const std::filesystem::path& ledger, const std::filesystem::path& data,
    const std::function<bool(const std::filesystem::path&)>& is_candidate = {});

/// The same for the ledgers beside a host's key: its own, and those whose key is gone.
std::string recognise_data_of_host(const std::filesystem::path& ledger,
                                   const std::filesystem::path& data,
                                   const std::filesystem::path& key);

using row_visitor = std::function<void(std::string_view row)>;

/// What a run's data are recognised by. With neither files nor rows, only the path counts.
struct data_identity {
  std::filesystem::path path{};  ///< Empty for data in memory.
  std::vector<std::filesystem::path> files{};
  std::function<void(const row_visitor&)> visit_rows{};  ///< Of data in memory.
  /// The same rows by site, where these have tables of their own.
  std::vector<std::function<void(const row_visitor&)>> tables{};
};

struct found_ledger {
  std::filesystem::path path;
  std::string remark{};  ///< As `recognise_data` returns it.
};

/// Returns the ledger of these data in `folder`, which it creates for its owner only. The ledger is
/// named after the data, and is recognised as by `recognise_data`. Each unit has its own.
///
/// Errors: a sentence, where the folder cannot be written.
messages::result<found_ledger, std::string> find_data_ledger(const std::filesystem::path& folder,
                                                             const data_identity& data,
                                                             optimizers::ledger_unit unit);

/// For the ledger of several tables: the other ledgers in its folder that have one of them.
[[nodiscard]] std::vector<std::filesystem::path> ledgers_of_tables(
    const std::filesystem::path& ledger);

}  // namespace starling::actors
