#include "deploy/experiments/bench/knowledge/bench_knowledge.hpp"

#include <algorithm>
#include <array>
#include <iostream>
#include <nlohmann/json.hpp>

#include "actors/core/swarm/prepare.hpp"
#include "deploy/cli/flags/command_registry.hpp"
#include "deploy/experiments/bench/knowledge/knowledge_groups.hpp"

namespace starling::deploy {

namespace {

struct knowledge_group {
  const char* name;
  std::vector<measurement> (*measure)(const knowledge_case&, peer_libraries&);
  const char* flag = nullptr;  ///< Of the input that it needs.
  std::string knowledge_case::*input = nullptr;
};

constexpr auto knowledge_group_table = std::to_array<knowledge_group>({
    {"search", bench_vector_search, "--data", &knowledge_case::data},
    {"tiers", bench_vector_tiers, "--data", &knowledge_case::data},
    {"embed", bench_embedding, "--model", &knowledge_case::model},
    {"merge", bench_log_merge},
    {"converge", bench_convergence},
    {"sync", bench_agent_sync},
});

}  // namespace

measurement knowledge_row(const std::string& what, std::string unit,
                          const std::vector<std::pair<std::string, double>>& sizes) {
  measurement row{"knowledge", {{"what", json_text(what)}}, std::move(unit), {}, {}, 0};
  for (const auto& [name, size] : sizes) {
    const auto integer = static_cast<std::int64_t>(size);
    const bool is_integer = static_cast<double>(integer) == size;
    row.parameters.emplace_back(name,
                                is_integer ? std::to_string(integer) : nlohmann::json(size).dump());
  }
  return row;
}

void bench_knowledge(const knowledge_case& c, bench_sink& out) {
  std::vector<knowledge_group> chosen;
  for (const auto& group : knowledge_group_table) {
    const bool is_named = std::ranges::count(c.groups, group.name) > 0;
    if (!is_named && !c.groups.empty()) continue;
    if (group.input == nullptr || !(c.*group.input).empty()) {
      chosen.push_back(group);
    } else if (is_named) {
      throw invalid_swarm(group.flag, std::string("the group ") + group.name + " needs it");
    } else {
      std::cerr << "starling: skipping " << group.name << ", which needs " << group.flag << '\n';
    }
  }
  peer_libraries peers(c.beside);
  std::vector<bench_step> steps;
  steps.reserve(chosen.size());
  for (const auto& group : chosen)
    steps.push_back({group.name, [&] { out.add_all(group.measure(c, peers)); }});
  out.run(steps);
}

void register_agent_benchmarks(command_registry& into) {
  into.bench_knowledge = bench_knowledge;
}

}  // namespace starling::deploy
