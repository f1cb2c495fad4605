#pragma once

#include <vector>

#include "deploy/fleet/fleet_file.hpp"

namespace starling::deploy {

/// All that a service manager or a scheduler gives one host: the swarm file, the keys, the user's
/// code as an archive, and the shell script `start`, which passes its arguments on to the host.
/// `is_service`: the program is `starling`, and outside Kubernetes a stop ends it with status 0.
/// `more`: further files for the working folder.
///
/// Throws: runtime_error where a file cannot be read.
std::vector<archived_file> start_files(const fleet& f, fleet_host host, bool is_service,
                                       std::vector<archived_file> more = {});

}  // namespace starling::deploy
