#pragma once

#include <vector>

#include "deploy/config/key.hpp"

namespace starling::deploy {

/// The keys of the section `objective` for a program, its variables and a shared search.
void add_search_keys(std::vector<key>& all);

}  // namespace starling::deploy
