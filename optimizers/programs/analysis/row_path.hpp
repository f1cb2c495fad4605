#pragma once

#include <string>
#include <vector>

#include "optimizers/programs/analysis/types.hpp"

namespace starling::programs {

/// One line for each node, as messages show a path. The middle of a long path is left out.
std::string path_text(const std::vector<const node*>& path);

/// The nodes from a column to `user`, and on to the first exchange that depends on it. It is for a
/// node that grades cannot be found for: `types` needs to have only the values before it.
std::vector<const node*> row_path_through(const node& user, const std::vector<node>& nodes,
                                          const type_table& types);

}  // namespace starling::programs
