#pragma once

#include <string>

#include "deploy/config/swarm_file.hpp"
#include "deploy/python/object_driver.hpp"

namespace starling::python {

/// Whether the file has a section `model`.
bool has_model_section(const deploy::swarm_file& file);

/// What Python must know of a swarm before it makes the members: `_native.describe`.
/// `host`: the name of this process; empty: it holds all nodes. Throws: invalid_swarm.
object description_of(const deploy::swarm_file& file, const std::string& host);

}  // namespace starling::python
