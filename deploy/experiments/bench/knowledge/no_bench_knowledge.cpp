// Replaces the other sources of this folder in a build with STARLING_KNOWLEDGE=OFF.

#include <stdexcept>

#include "deploy/experiments/bench/knowledge/bench_knowledge.hpp"

namespace starling::deploy {

std::vector<measurement> bench_knowledge(const knowledge_case& /*c*/) {
  throw std::runtime_error(
      "bench knowledge is not in this build; configure it with -DSTARLING_KNOWLEDGE=ON");
}

}  // namespace starling::deploy
