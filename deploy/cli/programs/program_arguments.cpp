#include "deploy/cli/programs/program_arguments.hpp"

#include <algorithm>
#include <iostream>
#include <stdexcept>
#include <utility>

#include "actors/core/plan/swarm_options.hpp"
#include "actors/program/swarm/program_plan.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/cli/inputs/table_format.hpp"
#include "deploy/programs/policy_file.hpp"
#include "deploy/programs/study_file.hpp"
#include "deploy/report/run_directory.hpp"
#include "optimizers/datasets/schema/member_tables.hpp"
#include "optimizers/programs/graph/passport.hpp"

namespace starling::deploy {
namespace {

template <class Value>
Value valid_program_input(messages::result<Value, std::string> read) {
  if (!read) throw std::invalid_argument(read.error());
  return *std::move(read);
}

std::vector<std::filesystem::path> site_table_paths(const program_arguments& a) {
  std::vector<std::filesystem::path> paths;
  for (const auto& given : a.data) {
    std::error_code error;
    if (!std::filesystem::is_directory(given, error) || optimizers::is_one_table(given)) {
      const std::filesystem::path path = given;
      paths.push_back(path.has_filename() ? path : path.parent_path());
      continue;
    }
    const auto tables = optimizers::member_tables(given, 0);
    if (tables.empty()) throw std::invalid_argument("--data: " + given + " has no table");
    for (const auto& table : tables) paths.push_back(table.path);
  }
  return paths;
}

}  // namespace

programs::program_file parsed_program(std::string_view bytes) {
  auto file = programs::read_program(bytes);
  static_cast<void>(programs::read_passport(file));
  return file;
}

programs::site_policy policy_of_flags(const program_arguments& a) {
  auto policy =
      a.policy ? valid_program_input(read_site_policy(*a.policy)) : programs::site_policy();
  policy.smallest_cell = a.smallest_cell.value_or(policy.smallest_cell);
  for (const auto& name : a.allowed) {
    if (name == "reveal") {
      policy.reveal = true;
    } else {
      policy.components.insert(name);
    }
  }
  return policy;
}

std::vector<programs::local_site> sites_of_flags(const program_arguments& a) {
  const programs::install_settings settings{.policy = policy_of_flags(a),
                                            .seed = swarm_options().seed};
  auto format = valid_program_input(table_format(a.sets));
  for (const auto& column : format.columns) {
    if (column.what == dataset::column::use::number) continue;
    throw std::invalid_argument("--set data.columns: '" + column.name + "' can only have a factor");
  }
  std::vector<programs::local_site> sites;
  const auto paths = site_table_paths(a);
  for (const auto& name : programs::site_names(paths)) {
    format.path = paths[sites.size()];
    auto table = optimizers::column_table::open(format);
    if (!table) throw std::invalid_argument(optimizers::to_string(table.error()));
    sites.push_back({name, settings});
    sites.back().settings.table = *std::move(table);
  }
  return sites;
}

void check_program_output(const program_arguments& a, const std::string& flag,
                          const std::optional<std::string>& path) {
  if (!path || path == "-") return;
  auto inputs = site_table_paths(a);
  inputs.insert(inputs.end(),
                {a.policy.value_or(""), a.output && !is_study_file(a.program) ? "" : a.program});
  std::error_code error;
  const bool is_input = std::ranges::any_of(
      inputs, [&](const auto& input) { return std::filesystem::equivalent(input, *path, error); });
  const auto why = is_input ? *path + " is an input of this run" : unwritable_file(*path);
  if (!why.empty()) throw std::invalid_argument(flag + ": " + why);
}

void write_program_output(const std::filesystem::path& path, std::string_view content) {
  if (path == "-") {
    if (!(std::cout << content).flush()) throw std::runtime_error("stdout cannot be written");
  } else if (const auto written = write_whole(path, content); !written) {
    throw std::runtime_error(written.error());
  }
}

}  // namespace starling::deploy
