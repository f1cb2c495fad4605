#include "actors/core/swarm/monitor/update_verdicts.hpp"

#include <map>

#include "actors/core/reports/run_result.hpp"

namespace starling::actors {

namespace {

/// 0 for a message that no rule has seen.
int gravity_of(messages::refusal why) {
  if (is_exclusion(why)) return 3;
  if (is_down_weighting(why)) return 2;
  return why == messages::refusal::suspected ? 1 : 0;
}

}  // namespace

std::vector<refused_proposal> one_verdict_each(std::span<const refused_proposal> records) {
  std::vector<refused_proposal> all;
  std::map<messages::node_id, std::size_t> places;
  for (const auto& one : records) {
    if (gravity_of(one.why) == 0) {
      all.push_back(one);
      continue;
    }
    const auto [place, is_first] = places.emplace(one.peer, all.size());
    if (is_first) all.push_back(one);
    if (gravity_of(one.why) > gravity_of(all[place->second].why)) all[place->second] = one;
  }
  return all;
}

}  // namespace starling::actors
