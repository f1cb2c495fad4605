#pragma once

#include <map>
#include <string>
#include <vector>

#include "optimizers/programs/graph/nodes.hpp"

namespace starling::programs {

/// Checks what does not depend on types: that an inlined graph defines each value once and before
/// its use, that every operator is known, and that loops, branches, names and slots are well
/// formed. Throws: program_error.
void validate(const std::vector<node>& nodes);

/// Rejects a file of another operator version, or one with initializers or graph inputs.
void validate_header(const program_file& file);

/// The slots that the nodes use. Throws: program_error if one is used in two roles.
std::map<std::string, role> slots_of(const std::vector<node>& nodes);

/// The role of the node's slot. A combine uses an aggregator.
std::optional<role> slot_role(const node& user);

}  // namespace starling::programs
