#include "deploy/library/calls/network_settings.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include "actors/core/plan/plug_ins.hpp"
#include "deploy/config/combinations.hpp"

namespace starling::deploy {

namespace {

struct rejected_setting {
  std::string_view pattern;
  std::string_view because;
};

constexpr std::array<rejected_setting, 14> rejected_settings = {{
    {"aggregation.*", "no rule would apply"},
    {"adversaries.*", "no node would attack"},
    {"coordination.*", "the nodes would not vote"},
    {"checkpoint.*", "no checkpoint would be written"},
    {"compliance.*", "no file would be encrypted, logged or deleted"},
    {"links.*", "no link would be emulated"},
    {"faults.*", "no fault would be injected"},
    {"program.*", "no federated program would run"},
    {"radio.*", "no radio would be used"},
    {"hosts.keep_majority", "nothing would wait for a majority"},
    {"hosts.backup_roots", "no other host would take over"},
    {"hosts.continue_with", "nothing would wait for a majority"},
    {"hosts.sparse", "the coordinator must reach every node"},
    {"hosts.agree_on_model", "there would be no model"},
}};

bool has_effect(std::string_view key, bool on_hosts) {
  if (key == "swarm.nodes" || key == "swarm.name" || key == "hosts.list") return true;
  if (key == "hosts.compression" || key == "hosts.bandwidth") return false;
  return on_hosts && (key.starts_with("hosts.") || key == "rounds.quorum");
}

void check_network_host(const host_options& host, const host_options& first) {
  std::string why;
  if (!host.gateway.empty() && (host.gateway != first.name || &host == &first)) {
    why = "requests do not pass a gateway (accepted: no gateway, or the first host as gateway)";
  } else if (host.role == host_role::observer) {
    why = "an observer's replies would count like any other (accepted: another role)";
  } else if (host.role == host_role::coordinator && &host != &first) {
    why = "the first host sends the requests (accepted: the coordinator first in the list)";
  }
  if (!why.empty()) throw invalid_swarm("hosts.list", host.name + ": " + why);
}

}  // namespace

std::vector<std::string> check_network_settings(const swarm_options& options, bool on_hosts) {
  for (const auto& [pattern, because] : rejected_settings) {
    const auto keys = keys_set(options, pattern);
    if (keys.empty()) continue;
    throw invalid_swarm(keys.front(), "the nodes only answer the coordinator's requests, so " +
                                          std::string(because) +
                                          " (accepted: remove it, or train as a swarm)");
  }
  std::string unused;
  const auto add = [&](const std::string& name) { unused += (unused.empty() ? "" : ", ") + name; };
  for (const auto& key : keys_set(options, "*")) {
    if (!has_effect(key, on_hosts)) add(key);
  }
  const auto& hosts = options.hosts.list;
  for (const auto& host : hosts) {
    check_network_host(host, hosts.front());
    const bool aggregates = host.role == host_role::aggregator || host.role == host_role::gateway;
    if (aggregates) add("the role of host " + host.name);
    if (!host.data.empty() || !host.columns.empty()) add("the data of host " + host.name);
  }
  if (unused.empty()) return {};
  return {"no effect where the nodes only answer the coordinator's requests: " + unused};
}

}  // namespace starling::deploy
