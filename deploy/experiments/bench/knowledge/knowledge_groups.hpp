#pragma once

#include <string>
#include <utility>
#include <vector>

#include "deploy/experiments/bench/knowledge/bench_knowledge.hpp"
#include "deploy/experiments/bench/peers/peer_libraries.hpp"

// The groups of `starling bench knowledge`, one function each.

namespace starling::deploy {

/// A row without values. `sizes` become its parameters.
measurement knowledge_row(const std::string& what, std::string unit,
                          const std::vector<std::pair<std::string, double>>& sizes);

std::vector<measurement> bench_vector_search(const knowledge_case& c, peer_libraries& peers);
std::vector<measurement> bench_vector_tiers(const knowledge_case& c, peer_libraries& peers);
std::vector<measurement> bench_embedding(const knowledge_case& c, peer_libraries& peers);
std::vector<measurement> bench_log_merge(const knowledge_case& c, peer_libraries& peers);
std::vector<measurement> bench_convergence(const knowledge_case& c, peer_libraries& peers);
std::vector<measurement> bench_agent_sync(const knowledge_case& c, peer_libraries& peers);

}  // namespace starling::deploy
