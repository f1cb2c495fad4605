#pragma once

#include <CLI/App.hpp>
#include <functional>

#include "deploy/server/federation/client/researcher_driver.hpp"

namespace starling::deploy::federation {

/// A subcommand whose arguments are in `Arguments`. What `require` rejects gives exit status 2.
template <class Arguments>
struct subcommand {
  subcommand(CLI::App& group, const char* name, const char* help,
             std::function<void(const Arguments&)> action)
      : app(*group.add_subcommand(name, help)) {
    app.callback([given = arguments, action = std::move(action)] {
      try {
        action(*given);
      } catch (const std::invalid_argument& error) {
        throw CLI::ValidationError(error.what());
      }
    });
  }

  /// A name without dashes is a required argument.
  template <class T, class Owner>
  CLI::Option* option(const char* name, T Owner::*field, const char* help, const char* type = "") {
    auto* added = app.add_option(name, (*arguments).*field, help)->type_name(type);
    return name[0] == '-' ? added->allow_extra_args(false) : added->required();
  }

  CLI::App& app;
  std::shared_ptr<Arguments> arguments = std::make_shared<Arguments>();
};

void add_hub_commands(CLI::App& group);
void add_researcher_commands(CLI::App& group);
void add_site_commands(CLI::App& group);
void add_demo_command(CLI::App& group);
void add_project_commands(CLI::App& group);
void add_run_list_commands(CLI::App& group);
void add_steward_commands(CLI::App& group);
void add_score_command(CLI::App& group);
/// See `command_registry::expire_site`.
bool expire_site(const std::string& folder, bool dry_run);
/// The token in this file of the folder, which is made if it is missing.
std::string token_in(const member& self, const char* file);
/// Prints the figures of the runs, and what differs between them.
void compare_runs(researcher& self, const names& ids, bool as_json = false);
/// See `command_registry::simulate_federations`.
int simulate_federations(std::uint64_t first, std::uint64_t count,
                         const std::function<bool()>& stop, bool as_json, bool with_trace);
/// Sets the variables in the folder's file `environment` that the process does not have.
void use_folder_environment(const member& self);
void add_unit_command(CLI::App& group, const std::string& role);

/// Sets up the process of a hub or a site.
void prepare_to_serve(const member& self);

/// Throws if stdout cannot be written.
void print(const std::string& text);

/// Shows a run's progress until it ends, also across a restart of the hub. Returns its last state.
json follow(researcher& self, const std::string& id, bool whole_log = false);
/// Throws unless the run finishes.
checked_results await_result(researcher& self, const std::string& id, const fs::path& folder);

}  // namespace starling::deploy::federation
