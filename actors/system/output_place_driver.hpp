#pragma once

#include <filesystem>
#include <string>

namespace starling::actors {

/// Where the name of an output leads, links followed, also to a file that is not there yet.
struct output_place {
  std::filesystem::path path;
  /// A device, a pipe or a socket: it is written into, and nothing takes its place.
  bool as_it_is = false;
  /// What is open already under this number, as /dev/stdout and /dev/fd/63 are; -1: nothing.
  int descriptor = -1;
};
output_place place_of(const std::filesystem::path& output);

/// Why nothing could be written there, known before there is anything to write; empty where it can.
std::string why_unwritable(const std::filesystem::path& output);

/// What is written beside `path` until it is whole. Each thread has its own.
std::filesystem::path part_of(const std::filesystem::path& path);

/// Removes what killed processes have left beside an output: parts of it that nobody writes.
void remove_abandoned_parts(const std::filesystem::path& output);

}  // namespace starling::actors
