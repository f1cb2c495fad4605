#include "deploy/modules/scripts/script_places.hpp"

#include <algorithm>

#include <nlohmann/json.hpp>

#include "actors/core/plan/plug_ins.hpp"
#include "deploy/config/combinations.hpp"
#include "deploy/config/key.hpp"
#include "optimizers/core/gradient/gradient_learner.hpp"
#include "optimizers/core/gradient/update_rule.hpp"
#include "optimizers/core/machine/cores_driver.hpp"

namespace starling::deploy {

namespace {

struct node_span {
  std::size_t first = 0;
  std::size_t count = 0;
  std::vector<std::filesystem::path> data;
};

node_span nodes_of_process(const swarm_options& options, const run_wishes& wishes) {
  node_span own{0, options.nodes, options.script.data};
  if (!wishes.host) return own;
  for (const auto& host : options.hosts.list) {
    if (host.name != wishes.host->name) {
      own.first += host.nodes;
      continue;
    }
    own.count = host.nodes;
    if (!host.data.empty()) own.data = {host.data};
    if (!wishes.host->data.empty()) own.data = {wishes.host->data};
    return own;
  }
  throw invalid_swarm("--as", "hosts.list has no host '" + wishes.host->name + "'");
}

nlohmann::json config_for_script(const script_options& script) {
  auto config = nlohmann::json::object();
  for (const auto& setting : script.config) {
    const auto equals = setting.find('=');
    if (equals == std::string::npos || equals == 0)
      throw invalid_swarm("script.config", "'" + setting + "' is not KEY=VALUE");
    const auto text = setting.substr(equals + 1);
    const auto value = nlohmann::json::parse(text, nullptr, false);
    const bool is_typed = value.is_number() || value.is_boolean() || value.is_string();
    config[setting.substr(0, equals)] = is_typed ? value : nlohmann::json(text);
  }
  return config;
}

nlohmann::json run_for_script(const swarm_options& options, const run_wishes& wishes) {
  const auto how = optimizers::local_optimizer(options.strategy);
  if (!how) throw invalid_swarm("strategy.kind", "a script does the training: remove this key");
  const auto& work = optimizers::work_of(*how);
  const auto* fedprox = std::get_if<strategy::fedprox>(&options.strategy);
  const bool counts_steps =
      options.script.steps_given || !keys_set(options, "strategy.local_steps").empty();
  return {{"script", absolute(options.script.file).string()},
          {"nodes", options.nodes},
          {"parts", options.split.parts},
          {"rounds", options.rounds.max},
          {"seed", options.seed},
          {"config", config_for_script(options.script)},
          {"host", wishes.host ? wishes.host->name : ""},
          {"start_from", wishes.start_from ? nlohmann::json(absolute(*wishes.start_from).string())
                                           : nlohmann::json()},
          {"strategy", find_key("strategy.kind")->write(options).value_or("")},
          {"mu", fedprox != nullptr ? fedprox->mu : 0.0F},
          {"personal", work.personal},
          {"local_steps", counts_steps ? work.local_steps : 0},
          {"local_epochs", work.local_epochs},
          {"private_rows", options.privacy.protects_rows()},
          {"adapters_only", options.script.adapters_only},
          {"trains", options.script.train}};
}

}  // namespace

std::size_t threads_of_script(std::size_t processes) {
  const char* given = std::getenv("OMP_NUM_THREADS");
  const std::size_t most = given != nullptr ? std::strtoul(given, nullptr, 10) : 0;
  const auto share = std::max<std::size_t>(1, optimizers::usable_cores() / processes);
  return most > 0 ? std::min(most, share) : share;
}

std::vector<nlohmann::json> script_places(const swarm_options& options, const run_wishes& wishes) {
  const auto own = nodes_of_process(options, wishes);
  if (own.count > 0 && !own.data.empty() && own.count % own.data.size() != 0) {
    throw invalid_swarm("script.data", std::to_string(own.count) + " nodes cannot share " +
                                           std::to_string(own.data.size()) + " sites' data evenly");
  }
  if (own.data.size() > 1 && own.count / own.data.size() % options.split.parts != 0)
    throw invalid_swarm("script.data",
                        "only stage 0 reads data (accepted: one path for each pipeline)");
  if (own.count > 0 && own.data.empty() && !options.data_name.empty()) {
    throw invalid_swarm("data.name", "the script would get no data\nhint: add --data " +
                                         (wishes.host ? "FILE" : options.data_name + "=FOLDER"));
  }
  // Without a place of its own, a host has the same data as all others.
  const bool all_share =
      own.data.empty() || (own.data.size() == 1 && own.data == options.script.data);
  const auto sharing =
      std::max<std::size_t>(1, own.count / std::max<std::size_t>(1, own.data.size()));
  const auto run = run_for_script(options, wishes);
  std::vector<nlohmann::json> places;
  for (std::size_t i = 0; i < std::max<std::size_t>(1, own.count); ++i) {
    const auto number = own.count > 0 ? own.first + i : 0;
    auto& place = places.emplace_back(run);
    place.update({{"number", number},
                  {"has_node", own.count > 0},
                  {"nodes_here", own.count},
                  {"index", all_share ? number : i % sharing},
                  {"count", all_share ? options.nodes : sharing},
                  {"data_path", nullptr}});
    if (!own.data.empty()) place["data_path"] = absolute(own.data[i / sharing]).string();
  }
  return places;
}

}  // namespace starling::deploy
