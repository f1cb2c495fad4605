#include "actors/core/compatibility/external.hpp"

#include <algorithm>
#include <string>

#include "actors/core/compatibility/features.hpp"
#include "actors/core/plan/monitored_figure.hpp"

namespace starling::actors::features {

namespace {

constexpr feature python_clients{"Python clients", [](facts f) { return f.own.external_clients; }};

/// Leaves out the keys that apply to clients.
bool keep_unread_keys(facts f, conflict& found) {
  const bool fedprox = f.strategy_is<strategy::fedprox>() && f.own.clients_apply_fedprox;
  const bool counts_steps = f.options.privacy.protects_rows() || f.options.script.enabled();
  found.setting.clear();
  for (const auto& key : f.context.keys_set("strategy.*")) {
    const bool applies =
        key == "strategy.personal" ||
        (key == "strategy.kind" && (fedprox || f.strategy_is<strategy::scaffold>())) ||
        (key == "strategy.mu" && fedprox) ||
        (counts_steps && (key == "strategy.local_steps" || key == "strategy.local_epochs"));
    if (applies) continue;
    found.setting += (found.setting.empty() ? "" : ", ") + key;
  }
  found.key = found.setting.substr(0, found.setting.find(','));
  return !found.setting.empty();
}

bool sets_lora_fields_in_vain(const agent_options& one) {
  const link::radio plain;
  return one.kind != link::radio_class::lora &&
         (one.data_rate != plain.data_rate || one.snr_db != plain.snr_db || one.adaptive);
}

bool sets_ble_fields_in_vain(const agent_options& one) {
  const link::radio plain;
  return one.kind != link::radio_class::ble &&
         (one.mtu != plain.mtu || one.interval != plain.interval);
}

bool lies_in_vain(const agent_options& one) {
  return one.lies && !one.streamed;
}

template <auto Holds>
bool any_agent(const swarm_facts& facts) {
  return std::ranges::any_of(facts.options.radio.agents, Holds);
}

}  // namespace

void reject_with_clients(std::vector<incompatibility>& rows) {
  rows.push_back(
      {{"strategy.kind: fedprox", [](facts f) { return f.strategy_is<strategy::fedprox>(); }},
       {"Python clients that do not declare support for it",
        [](facts f) { return f.own.external_clients && !f.own.clients_apply_fedprox; }},
       "the proximal term is part of the client's loss",
       "use the Member for PyTorch, or apply config[\"proximal_mu\"] in fit and add \"fedprox\" "
       "to the client's supports"});
  // Where the file names a model, members in C++ may train it too, with the file's optimizer.
  rows.push_back({{"strategy.kind: adam or adamw",
                   [](facts f) {
                     return f.strategy_is<strategy::adam>() || f.strategy_is<strategy::adamw>();
                   }},
                  {"Python clients with a model of their own",
                   [](facts f) { return f.own.external_clients && f.own.strategies; }},
                  "a client brings its optimizer",
                  "remove strategy.kind and choose the optimizer in the client, or use "
                  "server.kind: adam"});
  rows.push_back({{"strategy.kind: process or a swarm optimizer",
                   [](facts f) {
                     return f.strategy_is<strategy::process>() ||
                            strategy::as<strategy::swarm>(f.options.strategy).has_value();
                   }},
                  python_clients,
                  "the clients do the training",
                  "remove strategy.kind, or run the swarm without clients"});
  rows.push_back({searching, python_clients, "the clients would never be called",
                  "remove objective.kind, or run the swarm without clients"});
  rows.push_back({trainable, python_clients, "all parameters that a client returns travel",
                  "remove it, and freeze parameters in the client"});
  constexpr feature own_metric{"rounds.monitor with a metric of your own",
                               [](facts f) { return monitors_own_metric(f.options.rounds); }};
  rows.push_back(
      {own_metric,
       {"rounds.monitor_mode: auto",
        [](facts f) { return f.options.rounds.monitor_mode == monitor_mode::automatic; }},
       "nobody knows whether higher values are better",
       "set rounds.monitor_mode to min or max"});
  rows.push_back({own_metric,
                  {"rounds.until_accuracy between hosts",
                   [](facts f) {
                     return f.options.rounds.until_accuracy > 0 && !f.options.hosts.list.empty();
                   }},
                  "the hosts pool that metric in place of the accuracy",
                  "remove either"});
  rows.push_back({{"rounds.monitor or rounds.monitor_mode",
                   [](facts f) {
                     return f.options.rounds.monitor != "loss" ||
                            f.options.rounds.monitor_mode == monitor_mode::max;
                   }},
                  searching,
                  "a search always follows its objective",
                  "remove it"});
}

void warn_with_clients(std::vector<incompatibility>& rows) {
  rows.push_back({{"strategy.*"},
                  {"the program's own clients, learners or optimizer",
                   [](facts f) {
                     const bool chosen_by_key =
                         f.strategy_is<strategy::process>() || f.options.own.contains("strategy");
                     return !chosen_by_key &&
                            (f.own.strategies || f.own.learner || f.own.population);
                   }},
                  "they decide themselves how they train",
                  {},
                  keep_unread_keys});
  rows.push_back({{"data.partition.*"},
                  {"Python clients that train the file's model, in one process",
                   [](facts f) { return f.own.external_clients && f.learns && !as_host.holds(f); }},
                  "each client brings its own examples"});
}

void warn_with_agents(std::vector<incompatibility>& rows) {
  rows.push_back(
      {{"radio.agents: data_rate, snr_db or adaptive", any_agent<sets_lora_fields_in_vain>},
       {"a link other than lora", agents.holds},
       "they describe LoRa"});
  rows.push_back({{"radio.agents: mtu or interval", any_agent<sets_ble_fields_in_vain>},
                  {"a link other than ble", agents.holds},
                  "they describe BLE"});
  rows.push_back({{"radio.agents: lies", any_agent<lies_in_vain>},
                  {"samples: own", agents.holds},
                  "only streamed labels are falsified, so the agent stays honest"});
  rows.push_back({{"radio.shared_medium"},
                  {"fewer than two emulated agents on LoRa",
                   [](facts f) {
                     return agents.holds(f) &&
                            std::ranges::count_if(f.options.radio.agents,
                                                  &agent_options::is_emulated_lora) < 2;
                   }},
                  "real agents share a modem by having the same port"});
  rows.push_back(
      {{"radio.speed"},
       {"radio.agents that are all real",
        [](facts f) { return agents.holds(f) && !any_agent<&agent_options::emulated>(f); }},
       "only an emulated clock can run faster"});
  rows.push_back(
      {{"strategy.momentum, strategy.weight_decay, strategy.clip, strategy.micro_batches"},
       {"radio.agents for all nodes",
        [](facts f) {
          return agents.holds(f) && f.options.radio.agents.size() >= f.options.nodes;
        }},
       "firmware trains with plain SGD"});
}

}  // namespace starling::actors::features
