#include "actors/network/agreement/node_models.hpp"

#include <algorithm>

#include "messages/assertion.hpp"

namespace starling::actors {

using messages::tensor;

tensor bundle_of(std::span<const tensor> models) {
  if (models.size() <= 1) return models.empty() ? tensor() : models.front();
  auto bundle = tensor::uninitialised(models.size() * models.front().size());
  auto next = bundle.mutate().begin();
  for (const auto& model : models) {
    STARLING_ASSERT(model.size() == models.front().size(), "a host's models differ in size");
    next = std::ranges::copy(model.values(), next).out;
  }
  return bundle;
}

void unpack_bundle(const tensor& bundle, std::size_t count, std::vector<tensor>& into) {
  for (std::size_t i = 0; i < count; ++i) {
    auto model = bundle.slice(i * (bundle.size() / count), bundle.size() / count);
    if (model.all_finite()) into.push_back(std::move(model));
  }
}

std::vector<bool> neighbour_hosts(const plan& run) {
  constexpr std::uint64_t rounds_looked_at = 64;  // gossip has other neighbours in each
  const auto& home = *run.home;
  std::vector<bool> is_neighbour(home.hosts(), run.nodes_here() == 0);
  std::vector<messages::node_id> peers;
  for (messages::node_id node{0}; node.value < run.graph->nodes(); ++node.value) {
    for (std::uint64_t round = 1; round <= rounds_looked_at && home.lives_here(node); ++round) {
      for (const auto direction : {&topology::sources, &topology::targets}) {
        (*run.graph.*direction)(node, {round}, peers);
        for (const auto peer : peers) is_neighbour[home.host_of(peer)] = true;
      }
    }
  }
  return is_neighbour;
}

void prefer_nearer(const std::vector<std::vector<std::size_t>>& links, std::size_t owner,
                   std::deque<std::size_t>& sources) {
  std::vector<std::size_t> distance(links.size(), links.size());
  distance[owner] = 0;
  for (std::deque open{owner}; !open.empty(); open.pop_front()) {
    for (const auto next : links[open.front()]) {
      if (distance[next] < links.size()) continue;
      distance[next] = distance[open.front()] + 1;
      open.push_back(next);
    }
  }
  std::ranges::stable_sort(sources, {}, [&](std::size_t host) { return distance[host]; });
}

}  // namespace starling::actors
