#pragma once

#include <filesystem>
#include <string>

#include "actors/core/plan/swarm_options.hpp"

namespace starling::deploy {

/// Writes the agreed model of another host's run folder into `output`, with the signed record.
/// Returns one line that says which result that is.
///
/// Only the keys in `hosts` are trusted: one must have signed the folder, and a majority the
/// record. Errors: throws std::runtime_error, and writes nothing unless all checks have passed.
std::string export_agreed_result(const std::filesystem::path& folder,
                                 const std::vector<host_options>& hosts,
                                 const std::filesystem::path& output);

}  // namespace starling::deploy
