#include "deploy/cli/inputs/command_inputs.hpp"

#include <algorithm>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <stdexcept>
#include <system_error>
#include <tuple>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "deploy/cli/flags/commands.hpp"
#include "deploy/cli/inputs/swarm_paths.hpp"
#include "deploy/cli/texts/command_tree.hpp"
#include "deploy/config/value.hpp"
#include "deploy/experiments/sweep/variations.hpp"

namespace starling::deploy {

namespace {

/// The values of each option that a command line gives, by the option's name.
using option_values = std::map<std::string, std::vector<std::string>>;

/// Any other option that takes a file or a directory counts as `if_present`.
std::optional<path_use> use_of_option(const CLI::Option& option) {
  using enum path_use;
  static const std::map<std::string, path_use> uses{
      {"FILE", required},           {"MODEL", saved_model},
      {"--resume", required},       {"--report", not_read},
      {"--start-from", parameters}, {"--token-file", secret},
      {"--page-key", secret},       {"--key", secret},
      {"--access-log", not_read}};
  if (const auto known = uses.find(option.get_name()); known != uses.end()) return known->second;
  const auto type = option.get_type_name();
  if (type == "OUT" || kind_of(type) == value_kind::text) return std::nullopt;
  return if_present;
}

/// Parses with a copy of the command's options, because the original ones have side effects.
option_values parse_options(const CLI::App& command, const std::vector<std::string>& words) {
  CLI::App copy;
  copy.set_help_flag();
  for (const CLI::Option* option : command.get_options()) {
    std::string names = option->get_positional() ? option->get_name() : "";
    for (const auto& name : option->get_snames()) names += ",-" + name;
    for (const auto& name : option->get_lnames()) names += ",--" + name;
    if (names.starts_with(',')) names.erase(0, 1);
    if (option->get_items_expected_max() == 0) {
      copy.add_flag(names);
    } else {
      auto* twin = copy.add_option(names)->required(option->get_required());
      if (!option->get_positional()) twin->take_all();
    }
  }
  copy.parse(std::vector(words.rbegin(), words.rend() - 1));
  option_values values;
  for (const CLI::Option* option : copy.get_options()) {
    values[option->get_name()] = option->results();
  }
  return values;
}

template <class Value>
Value value_or_throw(messages::result<Value, config_error> read) {
  if (!read) throw std::runtime_error(to_string(read.error()));
  return *std::move(read);
}

/// The paths of the swarm file under each combination of `--over`, each once.
std::vector<named_path> paths_of_all_runs(const std::filesystem::path& file,
                                          option_values& values) {
  std::vector<override_value> common;
  for (const auto& text : values["--set"]) common.push_back(value_or_throw(parse_set(text)));
  std::vector<varied_key> over;
  for (const auto& text : values["--over"]) over.push_back(value_or_throw(parse_over(text)));
  std::vector<named_path> paths;
  std::set<std::tuple<std::filesystem::path, path_use>> seen;
  for (const auto& combination : value_or_throw(combinations(over))) {
    auto overrides = common;
    for (auto& one : overrides_of(over, combination)) overrides.push_back(std::move(one));
    for (auto& named : value_or_throw(swarm_paths(file, overrides))) {
      if (seen.emplace(named.path, named.use).second) paths.push_back(std::move(named));
    }
  }
  return paths;
}

std::vector<named_path> paths_of_command(const CLI::App& command,
                                         const std::vector<std::string>& words) {
  auto values = parse_options(command, words);
  std::vector<named_path> paths;
  for (const CLI::Option* option : command.get_options()) {
    const auto use = use_of_option(*option);
    if (!use) continue;
    for (auto& name : values[option->get_name()]) {
      if (name == standard_input) throw std::runtime_error("a job has no standard input");
      if (const auto why = expand_home(name); !why.empty()) throw std::runtime_error(why);
      paths.push_back({name, *use, option->get_name()});
    }
  }
  for (const auto& label : values["--label"]) {  // a column's name, or the labels of an array
    std::error_code absent;
    if (!std::filesystem::is_regular_file(label, absent)) continue;
    paths.push_back({label, path_use::required, "--label"});
  }
  if (command.get_name() == "evaluate") return paths;
  const std::filesystem::path file = values["FILE"].at(0);
  if (std::error_code absent; !exists(file, absent)) return paths;  // it is listed as missing
  for (auto& named : paths_of_all_runs(file, values)) paths.push_back(std::move(named));
  return paths;
}

}  // namespace

messages::result<local_inputs, std::string> command_inputs(const std::vector<std::string>& words) {
  CLI::App program;
  int status = 0;
  add_run(program, status);
  add_sweep(program, status);
  add_evaluate(program, status);
  const auto commands = program.get_subcommands([&words](const CLI::App* command) {
    return !words.empty() && command->get_name() == words.front();
  });
  if (commands.empty()) {
    return messages::failure{std::string("the command must be run, sweep or evaluate")};
  }
  try {
    return list_input_files(paths_of_command(*commands.front(), words));
  } catch (const std::runtime_error& error) {
    return messages::failure{std::string(error.what())};
  }
}

}  // namespace starling::deploy
