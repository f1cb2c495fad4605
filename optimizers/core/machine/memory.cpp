#include "optimizers/core/machine/memory.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstddef>
#include <new>

#include "optimizers/core/machine/control_group.hpp"

namespace starling::optimizers {

available_memory measure_memory(const std::filesystem::path& root) {
  constexpr std::uint64_t kibibyte = 1024;
  available_memory least;
  const auto bound = [&least](std::uint64_t bytes, std::string_view limit) {
    if (bytes < least.bytes) least = {bytes, limit};
  };
  const auto bound_by_rlimit = [&](const char* label, const char* usage, std::string_view name) {
    const auto limit = labelled_number(root / "proc/self/limits", label);
    if (!limit) return;
    const auto used = labelled_number(root / "proc/self/status", usage).value_or(0) * kibibyte;
    bound(*limit - std::min(*limit, used), name);
  };
  const auto machine = root / "proc/meminfo";
  const auto swap = labelled_number(machine, "SwapFree:").value_or(0) * kibibyte;
  if (const auto unused = labelled_number(machine, "MemAvailable:")) {
    bound(*unused * kibibyte + swap, "the machine's free memory");
  }
  if (const auto left = cgroup_memory_left(swap, root)) bound(*left, "the cgroup's memory limit");
  bound_by_rlimit("Max address space", "VmSize:", "ulimit -v");
  bound_by_rlimit("Max data size", "VmData:", "ulimit -d");
  return least;
}

std::string memory_shortage::needed_text() const {
  return byte_size_text(needed) + " of memory";
}

std::string memory_shortage::available_text() const {
  return byte_size_text(available.bytes) + " available (" + std::string(available.limit) + ")";
}

std::string to_string(const memory_shortage& shortage) {
  return "needs " + shortage.needed_text() + ", with " + shortage.available_text();
}

std::optional<memory_shortage> check_memory(std::uint64_t bytes,
                                            const std::filesystem::path& root) {
  constexpr std::uint64_t measured_from = std::uint64_t{16} << 20U;
  if (bytes < measured_from) return std::nullopt;
  const auto available = measure_memory(root);
  if (bytes <= available.bytes) return std::nullopt;
  return memory_shortage{bytes, available};
}

std::uint64_t saturating_product(std::initializer_list<std::uint64_t> factors) {
  std::uint64_t product = 1;
  for (const auto factor : factors) {
    if (__builtin_mul_overflow(product, factor, &product)) {
      product = std::numeric_limits<std::uint64_t>::max();
    }
  }
  return product;
}

std::string byte_size_text(std::uint64_t bytes) {
  constexpr std::array<const char*, 6> units{" KiB", " MiB", " GiB", " TiB", " PiB", " EiB"};
  if (bytes < 1024) return std::to_string(bytes) + " bytes";
  double value = static_cast<double>(bytes) / 1024;
  std::size_t unit = 0;
  for (; value >= 1024; ++unit) value /= 1024;
  const auto tenths = std::llround(value * 10);
  return std::to_string(tenths / 10) + "." + std::to_string(tenths % 10) + units[unit];
}

std::string out_of_memory_text() {
  try {
    return "out of memory: the next step needs more than the " +
           memory_shortage{0, measure_memory()}.available_text() +
           "; use fewer nodes, a smaller model, batch or data set, or allow more memory";
  } catch (const std::bad_alloc&) {
    return "out of memory";  // short enough for std::string to hold without an allocation
  }
}

std::string failure_text(const std::exception& error) {
  const bool memory = dynamic_cast<const std::bad_alloc*>(&error) != nullptr;
  return memory ? out_of_memory_text() : error.what();
}

}  // namespace starling::optimizers
