#pragma once

#include <string>

#include "aggregation/options.hpp"

namespace starling::aggregation {

/// What the swarm file calls a kind of rule, and what its reference says of it.
struct rule_description {
  std::string name;
  std::string sentence;
};

rule_description description_of(const starling::rule::options& kind);

}  // namespace starling::aggregation
