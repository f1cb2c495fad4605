#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

namespace starling {

/// Work for a standing swarm. It has one of `wasm`, `wasm_hash`, `task` and `command`. The names
/// are those of the REST interface; hashes are SHA-256 of what has been put.
struct job {
  std::string wasm{};  ///< A WebAssembly module, binary or text.
  std::string wasm_hash{};
  std::string entry{};  ///< Empty: `run`, or the only export that fits.
  std::string task{};   ///< A native one that workers have; see `extensions::task`.
  /// The words of `starling run`, `sweep` or `evaluate`, for one worker that takes trainings …
  std::vector<std::string> command{};
  std::map<std::string, std::string> files{};  ///< … in a folder with these: hashes by name.

  std::string input{};
  std::string input_hash{};
  bool sums = false;               ///< Items are int32, and so is what each shard adds to the sum.
  std::uint64_t record_bytes = 0;  ///< Else: of an item; 0: the input is one.

  // Of each shard.
  std::uint64_t instructions = 10'000'000'000;
  std::uint64_t memory_mb = 64;
  std::uint64_t seconds = 0;     ///< 0: a minute; of a command, a day.
  std::uint64_t redundancy = 1;  ///< Members that compute it.

  std::vector<std::string> needs{};  ///< Capabilities of the workers.
  bool keep = false;                 ///< It is not swept when it has finished.

  /// Makes it a sum over these.
  job& dataset(std::span<const std::int32_t> items) {
    input.assign(reinterpret_cast<const char*>(items.data()), items.size_bytes());
    sums = true;
    return *this;
  }
};

}  // namespace starling
