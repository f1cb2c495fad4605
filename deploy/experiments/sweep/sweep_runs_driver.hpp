#pragma once

#include <atomic>
#include <cstddef>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "deploy/experiments/sweep/sweep_results.hpp"

namespace starling::deploy {

/// A file that a run writes into its own folder, and the key that says where.
struct own_file {
  std::string key;
  std::string name;
};

struct sweep_settings {
  std::string program;             ///< This one.
  std::vector<std::string> words;  ///< Of `run`, for all: the file, what it overrides.
  std::filesystem::path folder;    ///< Each run has its own below it.
  std::vector<own_file> own_files{};
  std::size_t jobs = 1;                          ///< Runs at once.
  std::function<void(const sweep_run&)> on_run;  ///< As they end.
  const std::atomic<bool>* interrupt = nullptr;  ///< Those that run then end with what they have.
};

/// Runs the program once for each of `s.runs`, in a process of its own, and reads what it has left.
/// Of a model the numbers stay on the disk.
void run_sweep(sweep& s, const sweep_settings& settings);

}  // namespace starling::deploy
