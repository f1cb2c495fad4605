#include "actors/program/swarm/empty_sites.hpp"

#include <algorithm>
#include <string_view>

namespace starling::programs {

namespace {

constexpr std::string_view empty_sites_prefix = "starling.empty ";

void discount_in_analysis(const empty_sites& counts, std::size_t sites, const std::string& prefix,
                          program_results& results) {
  const auto present = results.contributors == 0 ? sites : results.contributors;
  for (const auto& [name, count] : counts) {
    const auto slot = name.substr(0, name.find('\n'));
    const auto without_rows = counts.contains(slot) ? counts.at(slot) : 0;
    const auto without_values = slot == name ? 0 : count;
    // No value at all reveals no site.
    if (!slot.starts_with(prefix) || without_rows + without_values >= sites) continue;
    // A site without rows sits out if it can. One without a column's values may be either.
    const auto with_rows = std::min(present, sites - without_rows);
    const auto with_values = with_rows - std::min(without_values, with_rows - 1);
    results.contributors =
        std::min(results.contributors == 0 ? sites : results.contributors, with_values);
  }
}

}  // namespace

void store_empty_sites(const empty_sites& counts, named_outputs& outputs) {
  for (const auto& [slot, count] : counts)
    outputs[std::string(empty_sites_prefix) + slot].doubles.assign(count, 1);
}

empty_sites extract_empty_sites(named_outputs& outputs) {
  empty_sites counts;
  std::erase_if(outputs, [&](const auto& one) {
    if (!one.first.starts_with(empty_sites_prefix)) return false;
    counts[one.first.substr(empty_sites_prefix.size())] = one.second.doubles.size();
    return true;
  });
  return counts;
}

void discount_empty_sites(const empty_sites& counts, std::size_t sites, program_results& results) {
  if (results.analyses.empty()) discount_in_analysis(counts, sites, "", results);
  for (auto& one : results.analyses) discount_in_analysis(counts, sites, one.analysis + '.', one);
}

}  // namespace starling::programs
