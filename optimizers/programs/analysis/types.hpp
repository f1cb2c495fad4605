#pragma once

#include <map>
#include <string>
#include <vector>

#include "optimizers/programs/graph/nodes.hpp"

namespace starling::programs {

/// By the name of the value. Names are unique in an inlined graph and all its subgraphs.
using type_table = std::map<std::string, tensor_type>;
using place_table = std::map<std::string, std::string>;

/// The type of every value of a valid, inlined graph. Throws: program_error.
type_table infer_types(const std::vector<node>& nodes);

/// The most iterations of each `Loop` of a typed graph, by the name of its first input.
std::map<std::string, std::int64_t> loop_bounds(const std::vector<node>& nodes);
/// Visits each node of a typed graph with the most times that it runs; a loop with those of its
/// body.
void for_each_repeated(const std::vector<node>& nodes,
                       const std::function<void(const node&, double times)>& visit);

}  // namespace starling::programs
