#include "actors/network/host/wire/admission.hpp"
#include "actors/core/compatibility/rule_limits.hpp"
#include "actors/core/topology/edge_limit.hpp"
#include "aggregation/catalogue/rules.hpp"

#include <algorithm>
#include <vector>

namespace starling::actors {

namespace {

constexpr const char* radius_setting = "the use of aggregation.radius";
constexpr const char* fixed_radius = "fixed";

}  // namespace

void add_radius_setting(const aggregation_options& how, setting_map& own) {
  const auto* clipping = std::get_if<rule::centered_clipping>(&how.rule);
  if (clipping != nullptr && clipping->has_default_values())
    own[radius_setting] = clipping->radius ? fixed_radius : "derived";
}

std::string announced_settings(const setting_map& own) {
  return to_lines(own) + to_lines({{healing_setting, "yes"}, {protocol_v4_setting, "yes"}});
}

std::string binding_differences(const setting_map& own, std::string_view their_lines) {
  const auto here = settings_in(to_lines(own));
  const auto there = settings_in(their_lines);
  auto keys = differing_keys(here, there);
  std::erase_if(keys, [&](const std::string& key) {
    return key.find(' ') != std::string::npos && !(here.contains(key) && there.contains(key));
  });
  return describe_differences(keys, here, there);
}

namespace {

/// How many nodes may never come, because every aggregation can do without as many silent ones.
std::size_t absent_nodes_max(const swarm_options& options) {
  auto how = options.aggregation;
  const auto f = aggregation::byzantine_max(how, options.nodes);
  if (f == 0 || !options.rounds.spares_silent_senders() || options.secure_aggregation.enabled)
    return 0;
  if (std::holds_alternative<rule::automatic>(how.rule)) how.rule = rule::trimmed_mean{f};
  const auto rule = in_force(how);
  auto graph = make_runnable_topology(options.topology, options.nodes, options.seed);
  if (!rule || !graph) return 0;
  plan run;
  run.options = options;
  run.graph = *std::move(graph);
  const auto sizes = terms_of(run).heard;
  return sizes.empty() ? 0 : silent_senders_max(*rule, *rule->make(), *sizes.begin());
}

}  // namespace

double start_quorum(const swarm_options& options) {
  const auto absent = static_cast<double>(absent_nodes_max(options));
  return std::min({options.rounds.quorum, options.hosts.backup_roots.empty() ? 1 : 0.5,
                   1 - absent / static_cast<double>(std::max<std::size_t>(options.nodes, 1))});
}

}  // namespace starling::actors
