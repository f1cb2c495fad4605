#include "deploy/report/figures/node_names.hpp"

#include <algorithm>
#include <cstddef>

#include "deploy/report/figures/figures.hpp"

namespace starling::deploy {

std::string group_name(const run_result& result, std::uint64_t node) {
  const auto found = std::find_if(result.groups.rbegin(), result.groups.rend(), [&](const auto& g) {
    return node >= g.first && node - g.first < g.count;
  });
  return found == result.groups.rend() ? std::string() : printable(found->name);
}

std::string node_name(const run_result& result, std::uint64_t node) {
  std::size_t shown = 18;  // bytes
  auto name = group_name(result, node);
  if (name.empty()) return std::to_string(node);
  if (name.size() > shown) {
    while ((name[shown] & 0xC0) == 0x80) --shown;  // not within a UTF-8 character
    name = name.substr(0, shown) + "…";
  }
  return std::to_string(node) + " (" + name + ')';
}

std::string node_label(const run_result& result, std::uint64_t node) {
  const bool adversary =
      std::ranges::any_of(result.adversaries, [node](auto id) { return id.value == node; });
  return (adversary ? "adversary " : "node ") + node_name(result, node);
}

std::string node_range(const node_group& group) {
  if (group.count == 0) return "none";
  const auto first = std::to_string(group.first);
  return group.count == 1 ? first : first + " to " + std::to_string(group.first + group.count - 1);
}

std::string nodes_by_group(const run_result& result) {
  constexpr std::size_t shown_max = 12;
  std::string out;
  std::size_t shown = 0;
  for (const auto& group : result.groups) {
    if (group.count == 0) continue;
    if (++shown > shown_max) return out + "; and more.";
    out += out.empty() ? " Nodes of " : "; of ";
    out += printable(group.name) + ": " + node_range(group);
  }
  return out.empty() ? out : out + '.';
}

node_group own_nodes(const run_result& result) {
  const auto found = std::ranges::find(result.groups, result.host, &node_group::name);
  return result.host.empty() || found == result.groups.end() ? node_group{} : *found;
}

}  // namespace starling::deploy
