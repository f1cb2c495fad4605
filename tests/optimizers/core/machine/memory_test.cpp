#include "optimizers/core/machine/memory.hpp"

#include <new>
#include <stdexcept>

#include <doctest/doctest.h>

#include "tests/optimizers/core/machine/machine_files.hpp"

using namespace starling::optimizers;

TEST_CASE("a shortage names the amount and the tightest of machine, cgroup and ulimit") {
  constexpr std::uint64_t gibibyte = std::uint64_t{1} << 30U;
  const support::machine_files machine;
  const auto& root = machine.root.path();
  CHECK_FALSE(check_memory(1000 * gibibyte, root));
  machine.write("proc/meminfo", "MemAvailable:  7340032 kB\nSwapFree: 1048576 kB\n");
  machine.write("proc/self/limits", "Max address space   unlimited   unlimited  bytes\n");
  CHECK_FALSE(check_memory(8 * gibibyte, root));
  CHECK(to_string(check_memory(9 * gibibyte, root).value()) ==
        "needs 9.0 GiB of memory, with 8.0 GiB available (the machine's free memory)");
  machine.write("proc/self/cgroup", "0::/\n");
  machine.write("sys/fs/cgroup/memory.max", std::to_string(3 * gibibyte));
  CHECK(measure_memory(root).bytes == 4 * gibibyte);
  CHECK(measure_memory(root).limit == "the cgroup's memory limit");
  machine.write("proc/self/limits", "Max address space   2147483648   unlimited  bytes\n");
  machine.write("proc/self/status", "VmSize:\t  524288 kB\n");
  CHECK(to_string(check_memory(2 * gibibyte, root).value()) ==
        "needs 2.0 GiB of memory, with 1.5 GiB available (ulimit -v)");
}

TEST_CASE("a product that overflows fits in no memory") {
  CHECK(saturating_product({3, 4, 5}) == 60);
  const auto huge = saturating_product({std::uint64_t{1} << 40U, std::uint64_t{1} << 40U, 4});
  CHECK(byte_size_text(huge) == "16.0 EiB");
  CHECK(check_memory(huge));
}

TEST_CASE("a failed allocation is described, and other errors keep their text") {
  CHECK(failure_text(std::bad_alloc()).starts_with("out of memory: "));
  CHECK(failure_text(std::runtime_error("no")) == "no");
}
