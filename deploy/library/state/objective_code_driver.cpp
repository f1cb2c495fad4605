#include "deploy/library/state/objective_code_driver.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <ranges>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

#include "deploy/library/state/script_code.hpp"

namespace starling::deploy {

namespace {

bool is_interpreter(const std::filesystem::path& word) {
  static constexpr auto names =
      std::to_array<std::string_view>({"python", "pypy", "sh", "bash", "dash", "zsh", "node",
                                       "perl", "ruby", "Rscript", "julia", "lua", "php", "octave"});
  const auto name = word.filename().string();
  return std::ranges::contains(names, name.substr(0, name.find_last_not_of("0123456789.") + 1));
}

bool has_code_extension(const std::filesystem::path& file) {
  static constexpr auto extensions = std::to_array<std::string_view>(
      {".py", ".pyz", ".sh",  ".bash", ".js", ".mjs", ".cjs",  ".ts",  ".pl",   ".rb", ".R",
       ".r",  ".jl",  ".lua", ".php",  ".m",  ".awk", ".java", ".jar", ".wasm", ".go", ".so"});
  return std::ranges::contains(extensions, file.extension().string());
}

bool is_existing_file(const std::filesystem::path& file) {
  std::error_code missing;
  return is_regular_file(file, missing);
}

bool is_executable_file(const std::filesystem::path& file) {
  using std::filesystem::perms;
  std::error_code missing;
  return is_existing_file(file) &&
         (status(file, missing).permissions() & perms::owner_exec) != perms::none;
}

std::filesystem::path program_on_path(const std::string& name) {
  const char* const folders = std::getenv("PATH");  // NOLINT(concurrency-mt-unsafe)
  if (folders == nullptr || name.contains('/')) return name;
  for (const auto folder : std::views::split(std::string_view(folders), ':')) {
    auto file = std::filesystem::path(std::string_view(folder)) / name;
    if (is_executable_file(file)) return file;
  }
  return {};
}

/// A word that is no file may be a shell's command line, or an option with its value.
std::vector<std::string> words_in_command(const std::vector<std::string>& command) {
  std::vector<std::string> words;
  for (auto word : command) {
    if (is_existing_file(word)) {
      words.push_back(word);
      continue;
    }
    std::ranges::replace_if(
        word, [](char c) { return std::string_view("\t\n;&|()=\"'").contains(c); }, ' ');
    for (const auto part : std::views::split(word, ' ')) {
      if (!part.empty()) words.emplace_back(part.begin(), part.end());
    }
  }
  return words;
}

/// The files of `python -m module` in the working directory.
void add_module_files(const std::string& module, std::vector<std::filesystem::path>& files) {
  auto name = module;
  std::ranges::replace(name, '.', '/');
  for (const auto& file : {name + ".py", name + "/__main__.py"}) {
    if (!is_existing_file(file)) continue;
    std::error_code unknown;
    const auto folder = std::filesystem::current_path(unknown);
    for (const auto& part : code_of_source({folder, file})) files.push_back(folder / part);
  }
}

}  // namespace

std::vector<std::filesystem::path> code_of_command(const std::vector<std::string>& command) {
  std::vector<std::filesystem::path> files;
  bool awaits_script = false;
  std::string before;
  for (const auto& word : words_in_command(command)) {
    const auto file = before.empty() ? program_on_path(word) : std::filesystem::path(word);
    const bool is_of_system = file.parent_path() == "/usr/bin" || file.parent_path() == "/bin";
    if (is_interpreter(word)) {
      awaits_script = true;
    } else if (awaits_script && word.starts_with("-m") && word.size() > 2) {
      add_module_files(word.substr(2), files);
      awaits_script = false;
    } else if (awaits_script && before == "-m") {
      add_module_files(word, files);
      awaits_script = false;
    } else if (!is_of_system && is_existing_file(file)) {
      const bool is_script = has_code_extension(file) || (awaits_script && !file.has_extension());
      if (is_script || is_executable_file(file)) {
        std::error_code unknown;
        const auto whole = absolute(file, unknown);
        for (const auto& part : code_of_program(whole)) files.push_back(whole.parent_path() / part);
        awaits_script = false;
      }
    }
    before = word;
  }
  return files;
}

}  // namespace starling::deploy
