#include "optimizers/programs/analysis/row_path.hpp"

#include <algorithm>
#include <map>

namespace starling::programs {
namespace {

constexpr std::size_t path_nodes_max = 12;

std::vector<const node*> path_from_column(const node& user, const std::vector<node>& nodes,
                                          const type_table& types) {
  std::map<std::string, const node*> producers;
  for_each_node(nodes, [&producers](const node& each) {
    for (const auto& name : each.outputs) producers[name] = &each;
    if (!is_standard(each, "Loop")) return;
    for (const auto& name : graph_of(each, "body").inputs) producers[name] = &each;
  });
  std::vector<const node*> path{&user};
  for (;;) {  // ends, because the inputs of a node are defined before it
    const auto& inputs = path.back()->inputs;
    const auto rows = std::find_if(inputs.begin(), inputs.end(),
                                   [&types](auto& name) { return types.at(name).has_rows(); });
    if (rows == inputs.end()) return {path.rbegin(), path.rend()};
    path.push_back(producers.at(*rows));
  }
}

/// Without `user`. Empty if no exchange depends on it.
std::vector<const node*> path_to_exchange(const node& user, const std::vector<node>& nodes) {
  std::map<std::string, const node*> producers;  // of the values that depend on `user`
  std::map<const node*, const node*> previous;
  const node* exchange = nullptr;
  for_each_node(nodes, [&](const node& each) {
    for (const auto& name : each.inputs)
      if (producers.contains(name)) previous.emplace(&each, producers.at(name));
    if (exchange != nullptr || (&each != &user && !previous.contains(&each))) return;
    for (const auto& name : each.outputs) producers[name] = &each;
    if (is_exchange(each) || is_starling(each, "Transmit")) exchange = &each;
  });
  std::vector<const node*> path;
  for (const auto* at = exchange; at != nullptr && at != &user; at = previous.at(at))
    path.push_back(at);
  return {path.rbegin(), path.rend()};
}

}  // namespace

std::string path_text(const std::vector<const node*>& path) {
  std::string text;
  for (std::size_t i = 0; i < path.size(); ++i) {
    const bool is_shown = i < path_nodes_max / 2 || i + path_nodes_max / 2 >= path.size();
    if (is_shown) text += "\n  " + describe(*path[i]);
    if (!is_shown && i == path_nodes_max / 2) text += "\n  …";
  }
  return text;
}

std::vector<const node*> row_path_through(const node& user, const std::vector<node>& nodes,
                                          const type_table& types) {
  auto path = path_from_column(user, nodes, types);
  const auto rest = path_to_exchange(user, nodes);
  path.insert(path.end(), rest.begin(), rest.end());
  return path;
}

}  // namespace starling::programs
