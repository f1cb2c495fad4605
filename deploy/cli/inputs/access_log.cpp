#include "deploy/cli/inputs/access_log.hpp"

#include <iostream>

#include "messages/text/printable.hpp"
#include "optimizers/core/data/load.hpp"

namespace starling::deploy {

namespace {

/// `usual`: empty unless the settings ask for a log.
std::string log_in_named_or_usual(const std::optional<std::string>& named,
                                  const std::filesystem::path& usual, const command_access& access,
                                  const compliance_options& compliance) {
  if (named) {
    const auto problem = append_access(*named, access, compliance);
    return problem.empty() ? "" : "--access-log: " + problem;
  }
  if (usual.empty()) return {};
  const auto problem = append_access(usual, access, compliance);
  if (!problem.empty())
    return "compliance.log_access: this use of the data cannot be logged: " + problem +
           "; name another folder with --access-log";
  std::cerr << "this use of the data is logged in " << messages::printable(usual.string()) << '\n';
  return {};
}

}  // namespace

void add_access_log_flag(CLI::App& command, std::optional<std::string>& folder) {
  command
      .add_option("--access-log", folder,
                  "Add this use of the data to the signed log in this folder. Default with "
                  "`compliance.log_access`: the path of the run folder or swarm file, with "
                  "`.access` added")
      ->type_name("DIR");
}

std::string log_access_of_swarm(const std::optional<std::string>& named,
                                const std::filesystem::path& file, const swarm_options& options,
                                std::string_view purpose) {
  const auto* path = optimizers::path_of(options.data);
  const bool has_path = path != nullptr && !path->empty();
  return log_in_named_or_usual(
      named, options.compliance.log_access ? file.string() + ".access" : "",
      {has_path ? path->string() : "generated data", "train", purpose}, options.compliance);
}

std::string log_access_of_model(const std::optional<std::string>& named,
                                const std::filesystem::path& model, const command_access& access) {
  return log_in_named_or_usual(named, access_log_of_model(model), access, {});
}

}  // namespace starling::deploy
