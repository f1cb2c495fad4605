#pragma once

#include <string>

#include "deploy/fleet/fleet_file.hpp"

namespace starling::deploy {

/// A shell script that starts one host from the folder that it lies in, wherever it is called from.
/// Words after its name go to `starling node`; the variable STARLING names another program.
std::string start_script(const fleet& f, const fleet_host& host);

}  // namespace starling::deploy
