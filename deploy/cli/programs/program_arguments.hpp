#pragma once

#include <cstddef>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/program/part/local_run.hpp"
#include "optimizers/programs/graph/nodes.hpp"
#include "optimizers/programs/statistics/options.hpp"

// Every function here throws std::invalid_argument for a wrong command line or input file, and
// std::runtime_error if the work fails.

namespace starling::deploy {

struct program_arguments {
  std::string program;  ///< The name of a bundled program, or a file.
  programs::bundled_options options;
  std::vector<std::string> data;
  std::vector<std::string> sets;
  std::string site;
  std::optional<std::string> policy;
  std::optional<std::size_t> smallest_cell;
  std::vector<std::string> allowed;
  std::optional<std::string> output;
  std::optional<std::string> json;
  std::optional<std::string> csv;
  std::optional<std::string> report;
  std::string researcher;  ///< With it, `data` names a data set of a federation.
  std::vector<std::string> sites;
  std::string project;
  std::vector<std::string> tags;
  bool header_only = false;
};

/// The subcommands. They return the exit status.
int build_program_file(const program_arguments& a);
int show_program_file(const program_arguments& a);
int check_tables(const program_arguments& a);
int run_program_locally(const program_arguments& a);

/// Throws: programs::program_error unless it is a compiled program.
programs::program_file parsed_program(std::string_view bytes);
programs::site_policy policy_of_flags(const program_arguments& a);
/// Names each site after its table, up to the first dot, as a swarm does.
std::vector<programs::local_site> sites_of_flags(const program_arguments& a);

/// Rejects a path that cannot be written, or that is an input.
void check_program_output(const program_arguments& a, const std::string& flag,
                          const std::optional<std::string>& path);
/// The path `-` is stdout.
void write_program_output(const std::filesystem::path& path, std::string_view content);

}  // namespace starling::deploy
