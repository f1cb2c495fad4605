#pragma once

#include <string>

namespace starling::deploy {

/// The reference's table of features by kind of node, from the rules that check a swarm.
std::string node_features_markdown();

}  // namespace starling::deploy
