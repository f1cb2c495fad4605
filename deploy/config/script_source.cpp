#include "deploy/config/script_source.hpp"

#include <algorithm>
#include <cctype>
#include <string>
#include <system_error>

#include "actors/core/plan/plug_ins.hpp"

namespace starling::deploy {

namespace {

std::filesystem::path path_of_module(std::string_view module) {
  std::string path(module);
  std::ranges::replace(path, '.', '/');
  return path;
}

}  // namespace

bool script_source::is_installed() const {
  std::error_code missing;
  if (!is_module || exists(file(), missing)) return false;
  return std::ranges::none_of(std::filesystem::directory_iterator(folder / *name.begin(), missing),
                              [](const auto& entry) { return entry.path().extension() == ".py"; });
}

bool is_module_name(std::string_view text) {
  const auto fits = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == '-' || c == '.' || c >= 0x80;
  };
  return !text.empty() && std::ranges::all_of(text, fits) && !text.starts_with('.') &&
         !text.ends_with('.') && !text.ends_with(".py") && text.find("..") == text.npos;
}

std::filesystem::path file_of_module(const std::filesystem::path& folder, std::string_view module) {
  auto path = folder / path_of_module(module);
  std::error_code missing;
  return exists(path / "__main__.py", missing) ? path / "__main__.py" : path += ".py";
}

script_source source_of(const std::filesystem::path& file, std::string_view module) {
  const auto whole = absolute(file.empty() ? file_of_module({}, module) : file);
  if (module.empty()) return {whole.parent_path(), whole.filename()};
  auto name = path_of_module(module);
  name +=
      whole.filename() == "__main__.py" && name.filename() != "__main__" ? "/__main__.py" : ".py";
  auto folder = whole;
  for ([[maybe_unused]] const auto& part : name) folder = folder.parent_path();
  if (folder / name != whole) {
    throw invalid_swarm("script.module", std::string(module) + " is not the module in " +
                                             file.string() + "; remove script.file or --script");
  }
  return {folder, name, true};
}

}  // namespace starling::deploy
