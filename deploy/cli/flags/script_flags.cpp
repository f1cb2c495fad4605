#include "deploy/cli/flags/script_flags.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <span>

#include <nlohmann/json.hpp>

#include "deploy/config/document.hpp"
#include "deploy/config/script_source.hpp"
#include "optimizers/core/data/member_paths.hpp"

namespace starling::deploy {

namespace {

using override_list = std::vector<override_value>;

/// Null where the section does not have this dotted key.
const node* find_written(const node& section, std::string_view path) {
  for (const auto& child : section.children) {
    if (child.key == path) return &child;
    if (!path.starts_with(child.key + '.')) continue;
    if (const auto* found = find_written(child, path.substr(child.key.size() + 1))) return found;
  }
  return nullptr;
}

std::string list_text(const std::vector<std::string>& words) {
  return nlohmann::json(words).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

/// In the order of their names, which is the order of a federation's sites.
std::vector<std::string> sites_in(const std::filesystem::path& folder) {
  std::vector<std::string> places;
  std::error_code unreadable;
  for (const auto& entry : std::filesystem::directory_iterator(folder, unreadable)) {
    if (!entry.path().filename().string().starts_with('.') &&
        !optimizers::is_mapping_file(entry.path()))
      places.push_back(absolute(entry.path()));
  }
  std::ranges::sort(places);
  return places;
}

/// Adds the data, and the defaults that a federation has. Returns what is wrong, or nothing.
std::string add_rehearsal(const std::string& given, const node& document, override_list& all) {
  const auto value_of = [&](std::string_view path) -> std::optional<std::string> {
    for (auto one = all.rbegin(); one != all.rend(); ++one) {
      if (one->key == path) return one->value;
    }
    const auto* found = find_written(document, path);
    return found != nullptr ? std::optional(found->text) : std::nullopt;
  };
  const auto add_default = [&](const char* path, const std::string& value) {
    if (!value_of(path)) all.insert(all.begin(), {path, value, "--data"});
  };
  const auto equals = given.find('=');
  if (equals == std::string::npos) return "'" + given + "' is not NAME=FOLDER";
  const auto name = given.substr(0, equals), folder = given.substr(equals + 1);
  if (const auto named = value_of("data.name"); named && named != name)
    return "the swarm file names the data set '" + *named + "', not '" + name + "'";
  const auto sites = sites_in(folder);
  if (sites.empty())
    return "'" + folder + "' is not a folder with a file or a folder for each site";
  add_default("swarm.nodes", std::to_string(sites.size()));
  add_default("topology.kind", "star");
  const bool has_script = value_of("script.file") || value_of("script.module") ||
                          !value_of("script").value_or("").empty();
  if (has_script) all.push_back({"script.data", list_text(sites), "--data"});
  // Otherwise `data` stays as it is, because the script's checkpoints record it.
  constexpr std::array table_keys{
      "data.where",     "data.columns", "data.variables", "data.derive",   "data.mapping",
      "data.separator", "data.decimal", "data.header",    "data.encoding", "data.sheet"};
  const auto is_set = [&](const char* path) { return value_of(path).has_value(); };
  if (!has_script || std::ranges::any_of(table_keys, is_set)) {
    add_default("data.kind", "csv");
    all.push_back({"data.path", folder, "--data"});
  }
  return {};
}

/// In `run -- FILE`, the word after `--` is still the swarm file.
bool names_file(const CLI::App& command, std::span<const std::string> words) {
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (words[i] == standard_input || !words[i].starts_with('-')) return true;
    const auto* option = command.get_option_no_throw(words[i]);
    if (option != nullptr && option->get_items_expected_min() > 0) ++i;
  }
  return false;
}

}  // namespace

messages::result<std::vector<std::string>, std::string> with_script_arguments(
    const CLI::App& program, std::vector<std::string> words) {
  const auto* command = &program;
  auto first = words.begin();
  for (; first != words.end(); ++first) {
    const auto below =
        command->get_subcommands([&](const CLI::App* one) { return one->get_name() == *first; });
    if (below.empty()) break;
    command = below.front();
  }
  const auto separator = std::find(first, words.end(), "--");
  if (separator == words.end() || command->get_option_no_throw("--arguments") == nullptr ||
      !names_file(*command, {first, separator}))
    return words;
  const std::vector arguments(separator + 1, words.end());
  words.erase(separator, words.end());
  if (arguments.empty()) return words;
  try {
    words.push_back("--arguments=" + nlohmann::json(arguments).dump());
  } catch (const nlohmann::json::type_error&) {
    return messages::failure{std::string("an argument after -- is not UTF-8")};
  }
  return words;
}

void add_launch_flags(CLI::App& command, std::string& module, std::string& arguments) {
  command
      .add_option("-m,--module", module,
                  "Instead of `--script`: run this module, as `python -m` does")
      ->type_name("NAME")
      ->excludes("--script")
      ->check([](const std::string& name) {
        return is_module_name(name)
                   ? ""
                   : "it is not a module (accepted: a name such as project.train, without .py)";
      });
  command
      .add_option("--arguments", arguments,
                  "The script's arguments as a list; or end the command with `-- ARGUMENTS`. "
                  "`{data}` and `{output}` stand for the node's data and its own folder")
      ->type_name("LIST");
}

void add_script_flags(CLI::App& command, script_flags& into) {
  command
      .add_option("--script", into.file,
                  "Train with this Python script, which calls `starling.attach`. It runs once for "
                  "each node")
      ->type_name("FILE");
  add_launch_flags(command, into.module, into.arguments);
  command.add_option("--config", into.config, "A number, boolean or text for the script")
      ->type_name("KEY=VALUE")
      ->allow_extra_args(false);
  command.add_option("--ranks", into.ranks, "Run each node's script as N processes of `torchrun`")
      ->type_name("N");
}

void add_include_flag(CLI::App& command, std::vector<std::string>& into) {
  command
      .add_option("--include", into,
                  "Also send this file or folder, which is in the script's folder")
      ->type_name("FILE")
      ->allow_extra_args(false);
}

void add_rehearsal_flag(CLI::App& command, script_flags& into) {
  command
      .add_option(
          "--data", into.rehearsal,
          "Rehearse a federation: the data set NAME is in FOLDER, with a file or folder for "
          "each site. The defaults are then a star with one node for each")
      ->type_name("NAME=FOLDER");
}

messages::result<override_list, config_error> with_script_flags(const script_flags& flags,
                                                                const std::string& swarm_file,
                                                                override_list overrides) {
  if (!flags.file.empty()) overrides.push_back({"script.file", flags.file, "--script"});
  if (!flags.module.empty()) {
    overrides.push_back({"script.file", file_of_module({}, flags.module), "--module"});
    overrides.push_back({"script.module", flags.module, "--module"});
  }
  if (!flags.arguments.empty())
    overrides.push_back({"script.arguments", flags.arguments, "--arguments"});
  if (!flags.ranks.empty()) overrides.push_back({"script.ranks", flags.ranks, "--ranks"});
  if (flags.config.empty() && flags.rehearsal.empty()) return overrides;
  const auto wrong = [](const char* flag, std::string why) {
    config_error error;
    error.key = flag;
    error.message = std::move(why);
    return messages::failure{std::move(error)};
  };
  if (swarm_file == standard_input)
    return wrong("FILE", "--config and --data need a swarm file, not standard input");
  const auto document = parse_document_file(swarm_file, "a swarm file");
  if (!document) return messages::failure{document.error()};
  if (!flags.config.empty()) {
    std::vector<std::string> config;
    if (const auto* written = find_written(*document, "script.config")) {
      for (const auto& one : written->children) config.push_back(one.text);
    }
    config.insert(config.end(), flags.config.begin(), flags.config.end());
    overrides.push_back({"script.config", list_text(config), "--config"});
  }
  if (flags.rehearsal.empty()) return overrides;
  auto why = add_rehearsal(flags.rehearsal, *document, overrides);
  if (!why.empty()) return wrong("--data", std::move(why));
  return overrides;
}

}  // namespace starling::deploy
