#include "deploy/modules/scripts/script_places.hpp"

#include <algorithm>

#include <nlohmann/json.hpp>

#include "actors/core/plan/plug_ins.hpp"
#include "actors/workloads/script/gpu_shares.hpp"
#include "deploy/config/combinations.hpp"
#include "deploy/config/key.hpp"
#include "deploy/config/script_source.hpp"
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

/// A site has copied its code into the working directory, and names the original in this variable.
std::filesystem::path folder_to_run_from(const script_source& source) {
  const char* original = std::getenv("_STARLING_CODE");
  return original != nullptr ? relative(source.folder, original) : source.folder;
}

/// The variable that chooses GPUs, and those that this process may use.
std::pair<std::string, std::vector<std::string>> visible_gpus() {
  for (const char* name : {"HIP_VISIBLE_DEVICES", "CUDA_VISIBLE_DEVICES"}) {
    if (const char* value = std::getenv(name)) return {name, actors::gpus_in(value)};
  }
  const char* of_rocm = std::getenv("ROCR_VISIBLE_DEVICES");
  auto gpus = actors::gpus_in(of_rocm != nullptr ? of_rocm : "");
  std::error_code missing;
  for (const auto& device : std::filesystem::directory_iterator("/dev", missing)) {
    const auto name = device.path().filename().string();
    if (name.starts_with("nvidia") && name.find_first_not_of("0123456789", 6) == name.npos)
      gpus.push_back(name);
  }
  for (std::size_t i = 0; i < gpus.size(); ++i) gpus[i] = std::to_string(i);
  return {"CUDA_VISIBLE_DEVICES", gpus};
}

void divide_gpus(const swarm_options& options, const run_wishes& wishes,
                 std::vector<nlohmann::json>& places) {
  if (!options.script.divide_gpus || options.split.enabled() || places.size() < 2) return;
  const auto [variable, gpus] = visible_gpus();
  if (gpus.empty()) return;
  const auto shares = actors::gpu_shares(gpus, places.size(), options.script.ranks);
  for (std::size_t i = 0; i < places.size(); ++i) places[i]["gpus"] = variable + '=' + shares[i];
  if (const auto processes = places.size() * options.script.ranks; gpus.size() < processes) {
    wishes.tell(run_news::kind::remark,
                std::to_string(processes) + " processes of the script share " +
                    std::to_string(gpus.size()) + (gpus.size() == 1 ? " GPU" : " GPUs"));
  }
}

nlohmann::json run_for_script(const swarm_options& options, const run_wishes& wishes) {
  const auto how = optimizers::local_optimizer(options.strategy);
  if (!how) throw invalid_swarm("strategy.kind", "a script does the training: remove this key");
  const auto& work = optimizers::work_of(*how);
  const auto* fedprox = std::get_if<strategy::fedprox>(&options.strategy);
  const bool counts_steps =
      options.script.steps_given || !keys_set(options, "strategy.local_steps").empty();
  const auto source = source_of(options.script);
  if (std::error_code missing; !source.is_installed() && !is_regular_file(source.file(), missing))
    throw invalid_swarm("script.file", options.script.file.string() + ": no such file");
  const auto folder = folder_to_run_from(source);
  return {{"script", (folder / source.name).string()},
          {"folder", folder.string()},
          {"module", options.script.module},
          {"arguments", options.script.arguments},
          {"output", options.script.output.string()},
          {"waits", true},  // the package of release 0.5.0, as a site may have it, needs this
          {"shares_attached", static_cast<bool>(options.script.share_attached)},
          {"has_earlier_defaults", options.defaults.set != default_set::current},
          {"saves", options.checkpoint.enabled()},
          {"prompt", options.split.prompt},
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
  divide_gpus(options, wishes, places);
  return places;
}

}  // namespace starling::deploy
