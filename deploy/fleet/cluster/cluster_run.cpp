#include "deploy/fleet/cluster/cluster_run.hpp"

#include <algorithm>

#include <nlohmann/json.hpp>

#include "deploy/fleet/schedulers/kubernetes_objects.hpp"

namespace starling::deploy {

namespace {

using json = nlohmann::ordered_json;

constexpr int cluster_run_version = 1;

/// Calls `visit` with each stored field but the engine.
void visit_cluster_run(auto& run, const auto& visit) {
  visit("name", run.name);
  visit("hosts", run.hosts);
  visit("code", run.code);
  visit("command", run.command);
  visit("flags", run.flags);
  visit("fingerprint", run.fingerprint);
  visit("cpus", run.resources.cpus);
  visit("mebibytes", run.resources.mebibytes);
  visit("gpus", run.resources.gpus);
  visit("metrics", run.serves_metrics);
  visit("sbatch", run.sbatch_options);
  visit("context", run.kubernetes.context);
  visit("namespace", run.kubernetes.name_space);
  visit("image", run.kubernetes.image);
  visit("claim", run.kubernetes.claim);
  visit("storage", run.kubernetes.storage);
  visit("pod_template", run.kubernetes.pod_template);
  visit("delivered", run.is_delivered);
}

bool stays_below(const std::filesystem::path& path) {
  return path.is_relative() && std::ranges::count(path, "..") == 0;
}

}  // namespace

std::filesystem::path cluster_folder_of(const std::filesystem::path& report) {
  auto folder = absolute(report).lexically_normal();
  if (!folder.has_filename()) folder = folder.parent_path();
  return folder.extension() == ".cluster" ? folder : folder.concat(".cluster");
}

bool is_host_folder_name(std::string_view name) {
  return !name.empty() && !name.starts_with('.') && std::ranges::none_of(name, [](unsigned char c) {
    return c <= ' ' || c == '/' || c == 0x7f;
  });
}

std::string to_json(const cluster_run& run) {
  json stored{{"version", cluster_run_version},
              {"engine", engine_names[static_cast<std::size_t>(run.engine)]}};
  visit_cluster_run(run, [&](const char* key, const auto& value) { stored[key] = value; });
  if (run.has_given_metrics_token) stored["given_metrics_token"] = true;
  return stored.dump(2) + '\n';
}

messages::result<cluster_run, std::string> parse_cluster_run(std::string_view text,
                                                             const std::filesystem::path& folder) {
  cluster_run run{folder};
  const auto wrong = [&](const std::string& why) {
    return messages::failure{run.file().string() + ": " + why};
  };
  const auto is_shallow = [](int depth, json::parse_event_t, const json&) { return depth < 4; };
  try {
    const auto stored = json::parse(text, is_shallow);
    if (stored.at("version") != cluster_run_version)
      return wrong("a later release has written it (accepted: version 1)");
    const auto engine = std::ranges::find(engine_names, stored.at("engine").get<std::string>());
    if (engine == engine_names.end()) return wrong("no such engine (accepted: slurm, kubernetes)");
    run.engine = static_cast<engine_kind>(engine - engine_names.begin());
    visit_cluster_run(run, [&](const char* key, auto& value) { stored.at(key).get_to(value); });
    run.has_given_metrics_token = stored.value("given_metrics_token", false);
  } catch (const json::exception& error) {
    return wrong(std::string("it is damaged: ") + error.what());
  }
  constexpr std::size_t name_max = 50;
  if (run.hosts.empty() || !std::ranges::all_of(run.hosts, is_host_folder_name) ||
      !std::ranges::all_of(run.code, stays_below) ||
      run.name != kubernetes_name(run.name, name_max))
    return wrong("it is damaged: a name is none that `starling up` writes");
  return run;
}

}  // namespace starling::deploy
