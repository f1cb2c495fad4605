#include "actors/system/process_memory_driver.hpp"

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <optional>

namespace starling::actors {

namespace {

std::optional<std::uint64_t> field_of_process(const std::string& process, const char* file,
                                              std::string_view name) {
  std::ifstream lines("/proc/" + process + '/' + file);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with(name)) return std::strtoull(line.c_str() + name.size(), nullptr, 10);
  }
  return std::nullopt;
}

}  // namespace

std::uint64_t resident_bytes(const std::string& process) {
  return field_of_process(process, "status", "VmRSS:").value_or(0) << 10U;
}

std::uint64_t peak_resident_bytes(const std::string& process) {
  return field_of_process(process, "status", "VmHWM:").value_or(0) << 10U;
}

std::uint64_t proportional_bytes(const std::string& process) {
  // A process can forbid that file, and must not count less for it.
  const auto share = field_of_process(process, "smaps_rollup", "Pss:");
  return share ? *share << 10U : resident_bytes(process);
}

std::string parent_of_process(const std::string& process) {
  return std::to_string(field_of_process(process, "status", "PPid:").value_or(0));
}

std::vector<std::string> children_of_process(const std::string& process) {
  std::vector<std::string> all;
  std::error_code ended;
  for (std::filesystem::directory_iterator at("/proc/" + process + "/task", ended), end;
       !ended && at != end; at.increment(ended)) {
    std::ifstream listed(at->path() / "children");
    for (std::string one; listed >> one;) all.push_back(one);
  }
  return all;
}

}  // namespace starling::actors
