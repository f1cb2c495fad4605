#include "deploy/cli/help/command_groups.hpp"

#include <algorithm>
#include <array>
#include <string_view>

namespace starling::deploy {
namespace {

struct command_group_row {
  std::string_view group;
  std::string_view command;
  std::string_view page;  ///< Relative to docs/reference.
  std::string_view module = "tools";
};

/// In the order of `starling --help`, the manual page and docs/reference/commands.md.
constexpr auto command_group_rows = std::to_array<command_group_row>({
    {"Training", "config", "swarm-file.md", ""},
    {"Training", "run", "commands/running.md", ""},
    {"Training", "describe", "commands/models.md#model-summary"},
    {"Training", "privacy", "privacy-accounting.md"},
    {"Training", "report", "commands/run-directory.md", ""},
    {"Training", "verify", "../guides/verifying-a-run.md", ""},
    {"Training", "decrypt", "../guides/compliance.md#encryption"},
    {"Training", "expire", "../guides/compliance.md#retention"},

    {"Federated statistics", "program", "../guides/statistics.md", "programs"},

    {"Trained models", "predict", "commands/models.md#prediction"},
    {"Trained models", "evaluate", "commands/models.md#evaluation"},
    {"Trained models", "generate", "commands/models.md#text-generation"},
    {"Trained models", "embed", "embeddings.md"},
    {"Trained models", "export", "commands/models.md#onnx-export"},

    {"Experiments", "sweep", "commands/running.md#parameter-sweeps"},
    {"Experiments", "attack", "attack-grid.md"},
    {"Experiments", "simulate", "../guides/fault-simulator.md"},
    {"Experiments", "aggregate", "commands/aggregate.md"},
    {"Experiments", "bench", "commands/bench.md", "benchmarks"},

    {"Deployment", "federation", "../guides/federation.md", "federation"},
    {"Deployment", "site", "../guides/federation.md#the-site-decides", "federation"},
    {"Deployment", "provision", "commands/access.md#provisioning-hosts"},
    {"Deployment", "node", "commands/hosts.md#running-a-host"},
    {"Deployment", "up", "commands/hosts.md#starting-a-fleet"},
    {"Deployment", "status", "commands/hosts.md#checking-status"},
    {"Deployment", "attach", "../guides/clusters.md#leaving-and-returning"},
    {"Deployment", "down", "../guides/clusters.md#leaving-and-returning"},
    {"Deployment", "slurm-job", "../guides/clusters.md#slurm"},
    {"Deployment", "rendezvous", "commands/hosts.md#rendezvous-server", "nat"},
    {"Deployment", "standby", "../guides/services.md#standby-machines"},
    {"Deployment", "approve", "../guides/services.md#standby-machines"},

    {"Keys and access control", "keygen", "commands/access.md#generating-keys"},
    {"Keys and access control", "request", "commands/access.md#certificate-requests"},
    {"Keys and access control", "invite", "commands/access.md#inviting-guests"},
    {"Keys and access control", "join", "commands/access.md#inviting-guests"},
    {"Keys and access control", "enroll", "../guides/firmware.md", "radio"},
    {"Keys and access control", "ban", "commands/access.md#banning-hosts"},
    {"Keys and access control", "evidence", "commands/access.md#verifying-evidence"},

    {"Job server", "serve", "../guides/jobs.md", "jobs"},
    {"Job server", "worker", "../guides/jobs.md", "jobs"},
    {"Job server", "job", "../guides/jobs.md", "jobs"},

    {"Agents", "coordinator", "../guides/agents.md", "knowledge"},
    {"Agents", "agent", "../guides/agents.md", "knowledge"},

    {"Robots", "ros", "../guides/ros.md", "ros"},

    {"Help and version", "help", "", ""},
    {"Help and version", "manual", ""},
    {"Help and version", "completion", ""},
    {"Help and version", "version", "", ""},
});

auto group_row_of(const command_description& command) {
  return std::ranges::find(command_group_rows, command.name, &command_group_row::command);
}

}  // namespace

void assign_groups(std::vector<command_description>& commands) {
  std::ranges::stable_sort(commands, {}, group_row_of);
  for (auto& command : commands) {
    const auto row = group_row_of(command);
    if (row == command_group_rows.end()) continue;
    command.group = row->group;
    command.page = row->page;
  }
}

std::vector<std::pair<std::string_view, std::string_view>> commands_of_modules() {
  std::vector<std::pair<std::string_view, std::string_view>> all;
  for (const auto& row : command_group_rows) {
    if (!row.module.empty()) all.emplace_back(row.command, row.module);
  }
  return all;
}

}  // namespace starling::deploy
