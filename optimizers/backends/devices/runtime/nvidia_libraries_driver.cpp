#include "optimizers/backends/devices/runtime/nvidia_libraries_driver.hpp"

#include <dlfcn.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <format>
#include <ranges>
#include <string_view>

#include "optimizers/backends/devices/runtime/imported_driver.hpp"

namespace starling::optimizers::devices {

namespace {

using std::filesystem::path;

std::string variable_or_empty(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

/// In order; none if the folder cannot be read.
std::vector<path> entries_beginning(const path& folder, std::string_view start) {
  std::vector<path> found;
  std::error_code failure;
  for (std::filesystem::directory_iterator at(folder, failure), end; !failure && at != end;
       at.increment(failure)) {
    if (at->path().filename().string().starts_with(start)) found.push_back(at->path());
  }
  std::ranges::sort(found);
  return found;
}

/// The folder above the one that has the program. Links are not followed: the interpreter of a
/// virtual environment is one.
path prefix_of_program(const path& program) {
  std::error_code ignored;
  if (program.has_parent_path())
    return std::filesystem::absolute(program, ignored).parent_path() / "..";
  const auto folders = variable_or_empty("PATH");
  for (const auto part : std::views::split(folders, ':')) {
    const path folder = std::string_view(part);
    if (folder.is_absolute() && ::access((folder / program).c_str(), X_OK) == 0)
      return folder / "..";
  }
  return {};
}

/// If this code is in the Python module: the folder that has the package `starling`.
path own_site_packages() {
  Dl_info own{};
  if (::dladdr(&cuda_major_min, &own) == 0 || own.dli_fname == nullptr) return {};
  const auto package = path(own.dli_fname).parent_path();
  return package.filename() == "starling" ? package.parent_path() : path();
}

}  // namespace

std::vector<path> nvidia_folders() {
  std::vector<path> folders;
  const auto add = [&](const path& folder) {
    std::error_code failure;
    const auto real = std::filesystem::canonical(folder, failure);
    if (!failure && !std::ranges::contains(folders, real)) folders.push_back(real);
  };
  const auto add_packages = [&](const path& site) {
    if (!site.is_absolute()) return;
    for (const auto& package : entries_beginning(site / "nvidia", "cu")) add(package / "lib");
  };
  add_packages(own_site_packages());
  const path program = program_invocation_name;
  const bool is_python = program.filename().string().starts_with("python");
  const path home = variable_or_empty("HOME");
  for (const path& prefix :
       {is_python ? prefix_of_program(program) : path(), path(variable_or_empty("VIRTUAL_ENV")),
        prefix_of_program("python3"), path(variable_or_empty("CONDA_PREFIX")), home / ".local"}) {
    if (!prefix.is_absolute()) continue;
    // Debian's own interpreter is in /usr, and its pip installs below /usr/local.
    for (const char* const libraries : {"lib", "local/lib"}) {
      for (const auto& version : entries_beginning(prefix / libraries, "python3")) {
        add_packages(version / "site-packages");
        add_packages(version / "dist-packages");
      }
    }
  }
  for (const path& toolkit :
       {path(variable_or_empty("CONDA_PREFIX")) / "lib",
        path(variable_or_empty("CUDA_HOME")) / "lib64", path("/usr/local/cuda/lib64")}) {
    if (toolkit.is_absolute()) add(toolkit);
  }
  return folders;
}

shared_library load_nvidia_library(const std::string& name, int major_max,
                                   const std::string& package) {
  const auto loads = [](const path& file) {
    return ::dlopen(file.c_str(), RTLD_NOW | RTLD_LOCAL) != nullptr;
  };
  const auto folders = nvidia_folders();
  for (int major = major_max; major >= cuda_major_min; --major) {
    const auto file = std::format("lib{}.so.{}", name, major);
    if (loads(file)) return {{file.c_str()}, ""};
    for (const auto& folder : folders) {
      if (!loads(folder / file)) continue;
      // NVRTC opens this one by its bare name, which succeeds only if it is loaded already.
      for (const auto& part : entries_beginning(folder, std::format("lib{}-builtins.so.", name)))
        loads(part);
      return {{(folder / file).c_str()}, ""};
    }
  }
  const auto pinned = major_max == cuda_major_min ? package + "-cu12"
                                                  : std::format("'{}<{}'", package, major_max + 1);
  throw missing_library(
      std::format("lib{}.so.{}", name, major_max),
      std::format("run `pip install {}`, or name CUDA's folder in LD_LIBRARY_PATH", pinned));
}

}  // namespace starling::optimizers::devices
