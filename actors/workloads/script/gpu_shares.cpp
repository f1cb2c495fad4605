#include "actors/workloads/script/gpu_shares.hpp"

#include <algorithm>
#include <sstream>

#include "messages/assertion.hpp"

namespace starling::actors {

std::vector<std::string> gpus_in(const std::string& visible) {
  std::vector<std::string> gpus;
  std::istringstream entries(visible);
  for (std::string one; std::getline(entries, one, ',');) {
    std::erase(one, ' ');
    if (one.empty() || one.starts_with('-') || one == "NoDevFiles") break;
    gpus.push_back(one);
  }
  return gpus;
}

std::vector<std::string> gpu_shares(const std::vector<std::string>& gpus, std::size_t nodes,
                                    std::size_t ranks) {
  STARLING_ASSERT(!gpus.empty() && nodes > 0, "there are no GPUs, or no nodes, to divide");
  const auto each = std::min(gpus.size(), std::max(ranks, gpus.size() / nodes));
  std::vector<std::string> shares(nodes);
  for (std::size_t i = 0; i < nodes * each; ++i)
    shares[i / each].append(i % each == 0 ? "" : ",").append(gpus[i % gpus.size()]);
  return shares;
}

}  // namespace starling::actors
