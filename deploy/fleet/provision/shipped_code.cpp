#include "deploy/fleet/provision/shipped_code.hpp"

#include <algorithm>
#include <set>
#include <system_error>

#include "deploy/config/swarm_file.hpp"
#include "deploy/config/value.hpp"
#include "deploy/fleet/provision/host_files.hpp"
#include "deploy/library/state/script_code.hpp"
#include "deploy/report/run_directory.hpp"

namespace starling::deploy {

namespace {

namespace fs = std::filesystem;

/// Returns what is wrong, or nothing.
std::string add_included(const fs::path& script, const fs::path& named, std::set<fs::path>& all) {
  const auto below = path_below(script, named);
  if (below.empty() || below == ".")
    return named.string() + " is not in the folder of " + script.string();
  std::error_code error;
  if (is_regular_file(named, error)) {
    all.insert(below);
    return {};
  }
  for (fs::recursive_directory_iterator at(named, error), end;
       !error && at != end && all.size() <= script_files_max; at.increment(error)) {
    if (at->path().filename() == "__pycache__") at.disable_recursion_pending();
    if (std::error_code unknown; at->is_regular_file(unknown))
      all.insert(path_below(script, at->path()));
  }
  return error ? named.string() + ": " + error.message() : "";
}

bool is_name_of_host_file(const fs::path& name) {
  const auto first = name.begin()->string();
  return first == "report" || first == "checkpoint" || first == "checkpoint.key" ||
         first == "node.log" || std::ranges::count(beside_hosts, first) > 0 ||
         std::ranges::any_of(host_files, [&](const host_file& one) { return first == one.name; });
}

/// `names` and `includes` begin in the folder of `script`.
messages::result<std::vector<archived_file>, std::string> read_files(
    const fs::path& script, std::set<fs::path> names, const std::vector<std::string>& includes,
    const fs::path& prefix) {
  constexpr std::size_t bytes_max = std::size_t{16} << 20U;
  constexpr std::size_t name_max = 100;
  for (const auto& one : includes) {
    if (auto why = add_included(script, one, names); !why.empty())
      return messages::failure{"--include: " + why};
  }
  std::vector<archived_file> files;
  std::uintmax_t bytes = 0;
  for (const auto& name : names) {
    const auto file = absolute(script).parent_path() / name;
    const auto there = (prefix / name).string();
    std::error_code unknown;
    bytes += file_size(file, unknown);
    if (names.size() > script_files_max || bytes > bytes_max) {
      return messages::failure{script.string() +
                               ": its code is too large to be sent (accepted: 2,000 files and 16 "
                               "MiB); install it where the hosts run"};
    }
    if (there.size() > name_max || there.find('\n') != there.npos) {
      return messages::failure{file.string() +
                               " cannot be sent (accepted: a path of one line and 100 bytes)"};
    }
    if (is_name_of_host_file(there))
      return messages::failure{file.string() + " would replace a file of the host; rename it"};
    auto content = read_whole(file);
    if (!content) return messages::failure{content.error()};
    const bool runs = (status(file, unknown).permissions() & fs::perms::owner_exec) != fs::perms{};
    files.push_back({there, *std::move(content), runs ? everybody_runs : everybody_reads});
  }
  return files;
}

/// Adds a key to the swarm file that the hosts get. Returns what is wrong, or nothing.
std::string add_key(fleet& f, const std::string& flag, const std::string& key,
                    const std::string& value) {
  f.swarm_text += (f.swarm_text.ends_with('\n') ? "" : "\n") + key + ": " + value + '\n';
  auto again =
      read_swarm_text(f.swarm_text, f.swarm_path.string(), absolute(f.swarm_path).parent_path());
  if (!again) return flag + ": set " + key + " in the file: " + to_string(again.error());
  f.swarm = std::move(again->options);
  return {};
}

messages::result<fleet, std::string> with_script(fleet f, const code_choice& chosen) {
  const auto named = f.swarm.script.file;
  const bool is_chosen = !chosen.script.empty() || !chosen.module.empty();
  const auto source = is_chosen       ? source_of(chosen.script, chosen.module)
                      : named.empty() ? script_source()
                                      : source_of(f.swarm.script);
  const auto script = source.file();
  const auto below =
      script.empty() ? script : path_below(f.swarm_path, named.empty() ? script : named);
  std::error_code missing;
  if (!is_chosen && (named.empty() || below.empty() || !exists(named, missing))) {
    if (chosen.includes.empty()) return f;
    return messages::failure{"--include needs --script, or a script.file beside the swarm file"};
  }
  if (!named.empty() && (below.empty() || !equivalent(named, script, missing))) {
    return messages::failure{"--script: " + f.swarm_path.string() + " names " + named.string() +
                             " in script.file; remove that key or this flag"};
  }
  auto prefix = below;
  for ([[maybe_unused]] const auto& part : source.name) prefix = prefix.parent_path();
  auto code = read_source(source, chosen.includes, prefix);
  if (!code) return messages::failure{code.error()};
  f.code = *std::move(code);
  auto why = named.empty()
                 ? add_key(f, "--script", "script.file", deploy::quoted(prefix / source.name))
                 : "";
  if (why.empty() && !chosen.module.empty() && chosen.module != f.swarm.script.module)
    why = add_key(f, "--module", "script.module", deploy::quoted(chosen.module));
  if (!why.empty()) return messages::failure{why};
  return f;
}

}  // namespace

messages::result<std::vector<archived_file>, std::string> read_code(
    const fs::path& script, const std::vector<std::string>& includes, const fs::path& prefix) {
  return read_source(source_of(script), includes, prefix);
}

messages::result<std::vector<archived_file>, std::string> read_source(
    const script_source& script, const std::vector<std::string>& includes, const fs::path& prefix) {
  if (const auto text = read_whole(script.file()); !text && !script.is_installed())
    return messages::failure{text.error()};
  return read_files(script.folder / *script.name.begin(), code_of_source(script), includes, prefix);
}

messages::result<std::vector<archived_file>, std::string> read_command_files(
    const fs::path& swarm_file, const std::vector<std::string>& command,
    const std::vector<std::string>& includes) {
  std::set<fs::path> names;
  for (const fs::path word : command) {
    std::error_code missing;
    if (!word.is_absolute() || !is_regular_file(word, missing)) continue;
    const auto below = path_below(swarm_file, word);
    if (below.empty()) continue;
    for (const auto& file : code_of_program(word)) names.insert(below.parent_path() / file);
  }
  return read_files(swarm_file, std::move(names), includes, {});
}

messages::result<fleet, std::string> with_code(fleet f, const code_choice& chosen) {
  if (const auto* program = std::get_if<objective::process>(&f.swarm.objective)) {
    if (!chosen.script.empty() || !chosen.module.empty() || !chosen.arguments.empty())
      return messages::failure{"--script: the swarm file names a program in objective.command"};
    auto files = read_command_files(f.swarm_path, program->command, chosen.includes);
    if (!files) return messages::failure{files.error()};
    f.code = *std::move(files);
    return f;
  }
  if (!chosen.arguments.empty()) {
    if (auto why = add_key(f, "--arguments", "script.arguments", chosen.arguments); !why.empty())
      return messages::failure{why};
  }
  try {
    return with_script(std::move(f), chosen);
  } catch (const std::invalid_argument& why) {
    return messages::failure{std::string(why.what())};
  }
}

}  // namespace starling::deploy
