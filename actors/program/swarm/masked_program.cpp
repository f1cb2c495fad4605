#include "actors/program/swarm/masked_program.hpp"

namespace starling::programs {

std::optional<std::string> why_not_covered(const disclosure& leaves, bool is_masked) {
  if (is_masked && leaves.names_site)
    return "secure_aggregation.enabled hides nothing from a program that uses site(); remove "
           "either";
  for (const auto& value : leaves.values) {
    if (value.kind == "sum" || value.level == grade::open) continue;
    return std::string(is_masked ? "secure_aggregation.enabled" : "program.noise") +
           " covers only sums, and \"" + value.name + "\" leaves the site by " + value.kind +
           "; remove this key";
  }
  return std::nullopt;
}

}  // namespace starling::programs
