#include "optimizers/core/machine/control_group.hpp"

#include <algorithm>
#include <fstream>
#include <sstream>
#include <string>
#include <vector>

namespace starling::optimizers {
namespace {

/// The folders of the process's group and of its ancestors, in the version 2 tree and in the
/// version 1 tree of `controller`. In a container only the topmost may exist.
std::vector<std::filesystem::path> cgroup_folders(const std::filesystem::path& root,
                                                  const std::string& controller) {
  std::vector<std::filesystem::path> folders;
  std::ifstream groups(root / "proc/self/cgroup");
  const std::string wanted = "," + controller + ",";
  for (std::string line; std::getline(groups, line);) {  // "4:cpu,cpuacct:/a/b" or "0::/a/b"
    const auto first = line.find(':');
    const auto second = line.find(':', first + 1);
    if (first == std::string::npos || second == std::string::npos) continue;
    std::string controllers = line.substr(first, second - first + 1);
    controllers.front() = controllers.back() = ',';
    const bool unified = controllers == ",,";
    if (!unified && controllers.find(wanted) == std::string::npos) continue;
    auto folder = root / "sys/fs/cgroup";
    if (!unified) folder /= controller;
    folders.push_back(folder);
    for (const auto& part : std::filesystem::path(line.substr(second + 1)).relative_path()) {
      folder /= part;
      folders.push_back(folder);
    }
  }
  return folders;
}

std::uint64_t left_below(std::uint64_t limit, std::uint64_t used) {
  return limit - std::min(limit, used);
}

std::optional<std::uint64_t> memory_left_in(const std::filesystem::path& group,
                                            std::uint64_t swap_free) {
  const auto statistics = group / "memory.stat";
  if (const auto limit = labelled_number(group / "memory.max")) {
    const auto swap = labelled_number(group / "memory.swap.max").value_or(swap_free);
    return left_below(*limit, labelled_number(statistics, "anon").value_or(0)) +
           std::min(swap, swap_free);
  }
  constexpr std::uint64_t unlimited_from = std::uint64_t{1} << 62U;  // version 1 has no "max"
  const auto limit = labelled_number(group / "memory.limit_in_bytes");
  if (!limit || *limit >= unlimited_from) return std::nullopt;
  const auto with_swap = labelled_number(group / "memory.memsw.limit_in_bytes");
  return left_below(*limit, labelled_number(statistics, "total_rss").value_or(0)) +
         std::min(with_swap ? left_below(*with_swap, *limit) : swap_free, swap_free);
}

std::optional<std::uint64_t> cores_of_group(const std::filesystem::path& group) {
  std::int64_t quota = 0;  // stays 0 for "max", and is -1 in version 1
  std::int64_t period = 0;
  if (!(std::ifstream(group / "cpu.max") >> quota >> period)) {
    std::ifstream(group / "cpu.cfs_quota_us") >> quota;
    std::ifstream(group / "cpu.cfs_period_us") >> period;
  }
  if (quota <= 0 || period <= 0) return std::nullopt;
  return static_cast<std::uint64_t>((quota - 1) / period + 1);
}

void keep_smaller(std::optional<std::uint64_t>& smallest, std::optional<std::uint64_t> next) {
  if (next && (!smallest || *next < *smallest)) smallest = next;
}

}  // namespace

std::optional<std::uint64_t> labelled_number(const std::filesystem::path& file,
                                             std::string_view label) {
  std::ifstream in(file);
  for (std::string line; std::getline(in, line);) {
    if (!line.starts_with(label)) continue;
    if (!label.empty() && line.find_first_of(" \t", label.size()) != label.size()) continue;
    std::uint64_t value = 0;
    if (std::istringstream(line.substr(label.size())) >> value) return value;
    break;
  }
  return std::nullopt;
}

std::optional<std::uint64_t> cgroup_memory_left(std::uint64_t swap_free,
                                                const std::filesystem::path& root) {
  std::optional<std::uint64_t> smallest;
  for (const auto& group : cgroup_folders(root, "memory")) {
    keep_smaller(smallest, memory_left_in(group, swap_free));
  }
  return smallest;
}

std::optional<std::uint64_t> cgroup_cores(const std::filesystem::path& root) {
  std::optional<std::uint64_t> smallest;
  for (const auto& group : cgroup_folders(root, "cpu")) {
    keep_smaller(smallest, cores_of_group(group));
  }
  return smallest;
}

}  // namespace starling::optimizers
