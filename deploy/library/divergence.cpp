#include "deploy/library/divergence.hpp"

#include <algorithm>
#include <vector>

namespace starling::deploy {

namespace {

std::uint64_t non_finite_in(const refusal_counts& counts) {
  return counts[static_cast<std::size_t>(messages::refusal::non_finite)];
}

std::vector<messages::node_id> honest_senders_of_non_finite(const run_result& result) {
  std::vector<messages::node_id> nodes;
  for (const auto& [peer, counts] : result.refused_by_peer) {
    if (peer.value < result.nodes && non_finite_in(counts) > 0 &&
        std::ranges::count(result.adversaries, peer) == 0)
      nodes.push_back(peer);
  }
  return nodes;
}

bool rounds_failed_by_divergence(const run_result& result, const diagnosis& found) {
  if (honest_senders_of_non_finite(result).empty()) return found.has_diverged;
  return result.per_round.empty() ||
         non_finite_in(result.per_round.back().refused) > result.per_round.back().accepted;
}

bool result_has_diverged(const run_result& result, const swarm_options& options,
                         const diagnosis& found) {
  // With patience the result is the best model, which is sound unless no round ever improved.
  const bool keeps_sound_model = options.rounds.patience > 0 && result.best_round != 1;
  return found.has_diverged && !keeps_sound_model && result.adversaries.empty();
}

}  // namespace

void mark_divergence(run_result& result, const swarm_options& options, const diagnosis& found) {
  const bool has_diverged = result.stopped_by == stop_reason::quorum_lost
                                ? rounds_failed_by_divergence(result, found)
                                : result.succeeded() && result_has_diverged(result, options, found);
  if (!has_diverged) return;
  result.stopped_by = stop_reason::diverged;
  result.detail = found.has_diverged ? found.finding : "the first updates were not finite";
}

std::string non_finite_updates_warning(const run_result& result) {
  constexpr std::size_t named_max = 8;
  const auto nodes = honest_senders_of_non_finite(result);
  if (nodes.empty() || result.stopped_by == stop_reason::diverged) return {};
  std::string names;
  for (std::size_t i = 0; i < std::min(nodes.size(), named_max); ++i)
    names += (i == 0 ? "" : ", ") + std::to_string(nodes[i].value);
  if (nodes.size() > named_max)
    names += " and " + std::to_string(nodes.size() - named_max) + " more";
  return std::string("updates of ") + (nodes.size() == 1 ? "node " : "nodes ") + names +
         " were rejected because they held NaN or infinite numbers; check the training and the "
         "data there";
}

}  // namespace starling::deploy
