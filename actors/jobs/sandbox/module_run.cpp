#include "actors/jobs/sandbox/module_run.hpp"

#include <algorithm>

namespace starling::actors {

namespace {

/// The interpreter has to zero the gap, so it starts small.
constexpr std::uint32_t first_gap_pages = 8 * wasm_pages_per_mb;
constexpr std::uint32_t gap_growth_factor = 8;

bool stopped_by(const module_end& end, memory_fault fault) {
  return end.grown == static_cast<std::int32_t>(fault);
}

const char* memory_fault_text(const module_end& end) {
  if (stopped_by(end, memory_fault::module_limit))
    return "it needs more than the maximum memory that the module declares; link it with more";
  if (stopped_by(end, memory_fault::null_address))
    return "its alloc returns 0 for the input; link it with more memory, or use smaller shards";
  return "it needs more than `memory_mb`";
}

task_outcome outcome_of_run(const module_end& end, bool sums, std::uint64_t fuel) {
  const auto gap_bytes = static_cast<std::uint64_t>(std::max(end.gap_pages, 0)) * wasm_page_bytes;
  const auto as = [&](task_status status, std::string output) {
    const auto left = static_cast<std::uint64_t>(std::max<std::int64_t>(end.fuel, 0));
    return task_outcome{status, std::move(output), fuel - left, end.memory_bytes - gap_bytes};
  };
  if (end.fuel < 0)
    return as(task_status::out_of_instructions, "it needs more than `instructions`");
  if (!stopped_by(end, memory_fault::none))
    return as(task_status::out_of_memory, memory_fault_text(end));
  if (end.trap != nullptr) return as(task_status::trapped, end.trap);
  if (sums) return as(task_status::ok, {reinterpret_cast<const char*>(&end.value), 4});
  const std::uint64_t at = end.value >> 32U, size = end.value & 0xffffffffU;
  if (at + size > end.memory_bytes)
    return as(task_status::trapped, "its output lies outside of its memory");
  return as(task_status::ok, {end.memory + at, std::min(size, task_output_bytes_max + 1)});
}

bool input_is_intact(const module_end& end, std::string_view input) {
  return end.input_address + input.size() <= end.memory_bytes &&
         std::string_view(end.memory + end.input_address, input.size()) == input;
}

}  // namespace

task_outcome run_module(const wasm_engine& engine, const module_form& form, std::string_view input,
                        std::uint64_t fuel) {
  const auto run = [&](std::string_view bytes, std::uint32_t placement) {
    return engine(bytes, placement, static_cast<std::int64_t>(fuel));
  };
  auto gap = first_gap_pages;
  auto end = run(input, gap);
  while (stopped_by(end, memory_fault::gap_full) && gap < form.memory_mb * wasm_pages_per_mb) {
    gap *= gap_growth_factor;
    end = run(input, gap);
  }
  auto outcome = outcome_of_run(end, form.sums, fuel);
  if (stopped_by(end, memory_fault::null_address)) {
    // 0 is a failed malloc, unless the module puts even the smallest input there.
    const auto probe = run(input.substr(0, 1), placement_probe);
    if (stopped_by(probe, memory_fault::null_address))
      return outcome_of_run(run(input, placement_plain), form.sums, fuel);
  } else if (end.gap_pages >= 0 && end.trap != nullptr && end.fuel >= 0) {
    // Code without an allocator may expect `memory.size` to cover its input.
    end = run(input, placement_plain);
    if (input_is_intact(end, input)) return outcome_of_run(end, form.sums, fuel);
  }
  return outcome;
}

}  // namespace starling::actors
