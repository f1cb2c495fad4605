#include "deploy/config/node_features.hpp"

#include <algorithm>
#include <array>
#include <vector>

#include "actors/core/compatibility/table.hpp"
#include "actors/core/plan/registry.hpp"
#include "actors/core/swarm/prepare.hpp"
#include "deploy/config/workloads.hpp"

namespace starling::deploy {

namespace {

struct node_feature {
  std::string_view name;
  void (*set)(swarm_options&);
};

void protect_members(swarm_options& o) {
  o.privacy.epsilon = 3;
  o.privacy.unit = decltype(o.privacy.unit)::member;
}

constexpr auto node_feature_list = std::to_array<node_feature>({
    {"Robust rules", [](auto& o) { o.aggregation.rule = rule::median{1}; }},
    {"Secure aggregation", [](auto& o) { o.secure_aggregation.enabled = true; }},
    {"Row privacy", [](auto& o) { o.privacy.epsilon = 3; }},
    {"Row privacy, secure aggregation and a robust rule",
     [](auto& o) {
       o.privacy.epsilon = 3;
       o.secure_aggregation.enabled = true;
       o.aggregation.rule = rule::median{1};
     }},
    {"Shared noise",
     [](auto& o) {
       o.privacy.epsilon = 3;
       o.privacy.rows = 1;
       o.privacy.shared_noise = o.secure_aggregation.enabled = true;
     }},
    {"Member privacy", protect_members},
    {"Member privacy and secure aggregation",
     [](auto& o) {
       protect_members(o);
       o.secure_aggregation.enabled = true;
     }},
    {"Member privacy and a robust rule",
     [](auto& o) {
       protect_members(o);
       o.aggregation.rule = rule::median{1};
     }},
    {"Compression with error feedback", [](auto& o) { o.exchange.compression = "int8"; }},
    {"Fragments and overlap",
     [](auto& o) {
       o.exchange.fragments = 2;
       o.exchange.overlap = true;
     }},
    {"Personal layers", [](auto& o) { o.strategy = strategy::sgd{.work = {.personal = {"bn"}}}; }},
    {"Server optimizers", [](auto& o) { o.server.step = server::yogi{}; }},
    {"FedProx", [](auto& o) { o.strategy = strategy::fedprox{}; }},
    {"SCAFFOLD", [](auto& o) { o.strategy = strategy::scaffold{}; }},
    {"FedDyn", [](auto& o) { o.strategy = strategy::feddyn{}; }},
    {"FedNova", [](auto& o) { o.strategy = strategy::fednova{}; }},
    {"Ditto", [](auto& o) { o.strategy = strategy::sgd{.work = {.ditto = 1}}; }},
    {"Dropping updates by their loss", [](auto& o) { o.aggregation.by_loss.drop = 1; }},
    {"Comparison with training alone", [](auto& o) { o.evaluation.alone = true; }},
});

/// Empty where the feature works.
std::string reason_against(const node_feature& feature, workload_kind kind) {
  swarm_options o;
  o.nodes = 24;
  o.topology = topology::star{};
  actors::plug_ins own;
  if (kind != workload_kind::native) own.strategies = [](messages::node_id) { return nullptr; };
  own.external_clients = kind != workload_kind::native;
  own.clients_apply_fedprox = own.clients_apply_scaffold = own.clients_clip_rows =
      kind == workload_kind::member;
  feature.set(o);
  // Other strategies and their keys cannot be combined with `process`, for the clients' reasons.
  const auto* plain = std::get_if<strategy::sgd>(&o.strategy);
  if (kind == workload_kind::process && plain != nullptr && plain->work.ditto == 0) {
    o.strategy = strategy::process{.command = {"program"}, .personal = plain->work.personal};
    own.external_clients = false;
  }
  try {
    actors::plan_swarm(o, own, {});
  } catch (const actors::incompatible_settings& rejected) {
    return rejected.found().reason;
  } catch (const missing_module&) {
    return "this build lacks the module";
  }
  return {};
}

}  // namespace

std::string node_features_markdown() {
  std::string text = R"(
### Features by kind of node

| Feature | Native model | PyTorch `Member` or script | `NumPyClient`, Flower app | `process` |
|---|---|---|---|---|
)";
  std::vector<std::string> reasons;
  for (const auto& feature : node_feature_list) {
    text.append("| ").append(feature.name);
    for (const auto kind : {workload_kind::native, workload_kind::member, workload_kind::flower,
                            workload_kind::process}) {
      const auto reason = reason_against(feature, kind);
      if (!reason.empty() && std::ranges::count(reasons, reason) == 0) reasons.push_back(reason);
      const auto number = std::ranges::find(reasons, reason) - reasons.begin() + 1;
      text += reason.empty() ? " | yes" : " | no (" + std::to_string(number) + ')';
    }
    text += " |\n";
  }
  for (std::size_t i = 0; i < reasons.size(); ++i)
    text += '\n' + std::to_string(i + 1) + ". Because " + reasons[i] + '.';
  return text + "\n\nA `NumPyClient` or a Flower app may apply FedProx itself.\n";
}

}  // namespace starling::deploy
