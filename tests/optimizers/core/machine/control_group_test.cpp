#include "optimizers/core/machine/control_group.hpp"

#include <doctest/doctest.h>

#include "tests/optimizers/core/machine/machine_files.hpp"

using starling::optimizers::cgroup_cores;
using starling::optimizers::cgroup_memory_left;

TEST_CASE("a process without a cgroup has no limit") {
  const support::machine_files machine;
  CHECK_FALSE(cgroup_cores(machine.root.path()));
  CHECK_FALSE(cgroup_memory_left(0, machine.root.path()));
}

TEST_CASE("the smallest CPU quota on the way to the root counts, rounded up") {
  const support::machine_files machine;
  machine.write("proc/self/cgroup", "0::/system.slice/a.service\n");
  machine.write("sys/fs/cgroup/system.slice/a.service/cpu.max", "max 100000\n");
  CHECK_FALSE(cgroup_cores(machine.root.path()));
  machine.write("sys/fs/cgroup/system.slice/cpu.max", "250000 100000\n");
  CHECK(cgroup_cores(machine.root.path()) == 3);
  machine.write("sys/fs/cgroup/system.slice/a.service/cpu.max", "100000 100000\n");
  CHECK(cgroup_cores(machine.root.path()) == 1);
}

TEST_CASE("version 1 limits are found, also where a container shows only its own group") {
  const support::machine_files machine;
  machine.write("proc/self/cgroup", "5:cpuset:/x\n4:memory:/docker/1\n3:cpu,cpuacct:/docker/1\n");
  machine.write("sys/fs/cgroup/cpu/cpu.cfs_quota_us", "-1\n");
  machine.write("sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000\n");
  machine.write("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712\n");
  CHECK_FALSE(cgroup_cores(machine.root.path()));
  CHECK_FALSE(cgroup_memory_left(0, machine.root.path()));
  machine.write("sys/fs/cgroup/cpu/cpu.cfs_quota_us", "50000\n");
  machine.write("sys/fs/cgroup/memory/memory.limit_in_bytes", "1000\n");
  machine.write("sys/fs/cgroup/memory/memory.stat", "total_rss_huge 5\ntotal_rss 300\n");
  CHECK(cgroup_cores(machine.root.path()) == 1);
  CHECK(cgroup_memory_left(0, machine.root.path()) == 700);
}

TEST_CASE("file cache and permitted swap count as memory that a cgroup has left") {
  const support::machine_files machine;
  machine.write("proc/self/cgroup", "0::/\n");
  machine.write("sys/fs/cgroup/memory.max", "1000\n");
  machine.write("sys/fs/cgroup/memory.stat", "anon 400\nfile 600\n");
  CHECK(cgroup_memory_left(50, machine.root.path()) == 650);
  machine.write("sys/fs/cgroup/memory.swap.max", "0\n");
  CHECK(cgroup_memory_left(50, machine.root.path()) == 600);
}
