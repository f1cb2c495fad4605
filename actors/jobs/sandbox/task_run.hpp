#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "actors/system/native_tasks.hpp"

// Also read as C++17, which the headers of wabt need.

namespace starling::actors {

inline constexpr std::size_t task_output_bytes_max = 4 << 20;

enum class task_status : std::uint32_t {
  ok,
  invalid,
  trapped,
  out_of_instructions,
  out_of_memory,
  out_of_time,
  failed
};
inline constexpr std::array<const char*, 7> task_status_names{
    "ok", "invalid", "trapped", "out_of_instructions", "out_of_memory", "out_of_time", "failed"};

struct task_outcome {
  task_status status = task_status::ok;
  std::string output{};  ///< Of a sum its four bytes; where it has not succeeded, why.
  std::uint64_t instructions = 0;
  std::uint64_t peak_memory_bytes = 0;
};

/// What a module was made to do by `metered`.
struct module_form {
  std::string entry;  ///< Empty: `run`, or the only export that fits.
  bool sums = true;   ///< (ptr, items) → i32; else (ptr, bytes) → i64 of ptr << 32 | bytes.
  std::uint32_t memory_mb = 0;
};

/// What an engine has after a run of such a module.
struct module_end {
  const char* trap = nullptr;
  std::uint64_t value = 0;
  std::int64_t fuel = 0;
  std::int32_t grown = 0;  ///< A `memory_fault`.
  std::uint32_t memory_bytes = 0;
  const char* memory = nullptr;  ///< Until the next run.
  std::uint32_t input_address = 0;
  std::int32_t gap_pages = -1;  ///< Unused pages below a hidden input; -1 if it is not hidden.
};
/// Runs a fresh instance of a metered module, given the input, its placement (see
/// module_run.hpp) and the fuel.
using wasm_engine = std::function<module_end(std::string_view, std::uint32_t, std::int64_t)>;

}  // namespace starling::actors
