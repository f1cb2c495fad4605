#pragma once

#include <filesystem>
#include <functional>
#include <string>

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

}  // namespace starling::actors
