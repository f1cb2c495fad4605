#include "deploy/cli/flags/output_flags.hpp"

#include <string>
#include <vector>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "actors/audit/manifest/directory_driver.hpp"
#include "actors/audit/manifest/manifest.hpp"
#include "deploy/cli/flags/log_lines.hpp"
#include "deploy/cli/texts/command_tree.hpp"
#include "deploy/library/earlier/earlier_run_driver.hpp"
#include "deploy/library/earlier/replaced_inputs.hpp"

namespace starling::deploy {

namespace {

bool is_output_option(const std::string& name) {
  return name == "--output" || name == "--out" || name == "--json" || name == "--csv" ||
         name == "--outgoing";
}

/// The label of an array is a file.
bool may_name_input(const CLI::Option& option) {
  const auto name = option.get_name();
  if (name == "--report") return false;
  const auto type = option.get_positional() ? name : option.get_type_name();
  return name == "--label" || kind_of(type.substr(0, type.find(':'))) != value_kind::text;
}

/// A swarm file, or what this output cannot have written before: a table, a run's model or a key.
bool is_worth_keeping(const CLI::App& command, const std::filesystem::path& file) {
  constexpr std::size_t key_bytes_max = 16'384;
  const auto ending = file.extension();
  if (ending == ".yaml" || ending == ".yml") return true;
  std::error_code missing;
  if (!is_regular_file(file, missing) || command.get_option_no_throw("--force") != nullptr)
    return false;
  if (ending == ".csv" && command.get_name() == "export") return true;
  if (file.filename() == "model.safetensors" && is_unchanged_output(file)) return true;
  const auto text = actors::read_bounded(file, key_bytes_max);
  return text && (text->find("\nstarling-key ") != text->npos ||
                  text->find("PRIVATE KEY-----") != text->npos);
}

}  // namespace

void protect_named_files(const CLI::App& program) {
  const auto* command = &program;
  while (!command->get_subcommands().empty()) command = command->get_subcommands().front();
  std::vector<input_place> inputs;
  std::vector<input_place> outputs;
  for (const CLI::Option* option : command->get_options()) {
    if (option->get_items_expected_max() == 0) continue;
    const auto name = option->get_name();
    if (!is_output_option(name) && !may_name_input(*option)) continue;
    for (const auto& path : option->results()) {
      if (path != "-") (is_output_option(name) ? outputs : inputs).push_back({name, path});
    }
  }
  for (const auto& [flag, path] : outputs) {
    const auto why = why_replaces_input(path, inputs, true);
    if (!why.empty()) throw CLI::ValidationError(flag, why);
  }
  if (command->get_name() == "config") return;  // it knows whether the content changes
  for (const auto& output : outputs) {
    std::error_code missing;
    if (command->get_name() != "decrypt" && !is_directory(output.path, missing) &&
        command->get_option_no_throw("--report") == nullptr &&
        exists(output.path.parent_path() / actors::manifest_file, missing))
      log_line("warning: " + output.path.string() +
               " is in a run's signed folder, which `starling verify` then reports as altered");
    if (is_worth_keeping(*command, output.path))
      tell_kept(output.path, keep_earlier_file(output.path, {}));
  }
}

void tell_kept(const std::filesystem::path& earlier, const std::filesystem::path& kept) {
  if (!kept.empty()) log_line("the earlier " + earlier.string() + " is now in " + kept.string());
}

}  // namespace starling::deploy
