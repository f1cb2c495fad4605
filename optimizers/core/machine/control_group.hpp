#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string_view>

// `root` is where /proc and /sys are looked for; tests pass a folder of their own.

namespace starling::optimizers {

/// The number after `label` in a file such as /proc/meminfo; an empty label means the first word.
/// None where the file or the label is missing, or the value is a word such as "max".
std::optional<std::uint64_t> labelled_number(const std::filesystem::path& file,
                                             std::string_view label = {});

/// Bytes that the process's cgroup and all its ancestors still allow; none without a limit. File
/// cache counts as free, and so does the part of `swap_free` that the group may use.
std::optional<std::uint64_t> cgroup_memory_left(std::uint64_t swap_free,
                                                const std::filesystem::path& root = "/");

/// The smallest CPU quota of the process's cgroup and its ancestors, in cores, rounded up; none
/// without a quota.
std::optional<std::uint64_t> cgroup_cores(const std::filesystem::path& root = "/");

}  // namespace starling::optimizers
