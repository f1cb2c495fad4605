#pragma once

#include <cstddef>
#include <iosfwd>
#include <string>

#include "actors/core/topology/topology.hpp"

namespace starling::actors {

/// Reads undirected edges from a text file, as NetworkX and spreadsheets write them: two nodes a
/// line, then weights or attributes, which do not matter here (see edge_text.hpp). A first line of
/// words above numbers is a header. An edge that comes twice, in whichever direction, counts once.
///
/// Nodes that are not numbered from 0 are taken in the order of their numbers or names, and the
/// graph's remark says so.
///
/// Errors: name the file and the line; also another format, an adjacency list, a mixture of numbers
///         and names, and more or fewer nodes than the swarm has.
topology_result make_edges(const starling::topology::edges& options, std::size_t nodes);

/// The same for a text at hand; errors call it `name`.
topology_result read_edges(std::istream& text, const std::string& name, std::size_t nodes);

}  // namespace starling::actors
