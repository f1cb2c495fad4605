#pragma once

#include <set>
#include <string>
#include <vector>

#include "optimizers/programs/graph/nodes.hpp"

namespace starling::programs {

/// Replaces each call of one of the file's functions by its nodes, and gives every value a name of
/// its own. A name that is not yet in `taken` is kept, and all are added to it.
///
/// Throws: program_error if a value is not defined, or if the result would exceed a limit, as that
/// of a function that calls itself does.
std::vector<node> inlined(const std::vector<node>& nodes, const program_file& file,
                          std::set<std::string>& taken);

}  // namespace starling::programs
