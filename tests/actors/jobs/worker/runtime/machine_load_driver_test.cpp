#include "actors/jobs/worker/runtime/machine_load_driver.hpp"

#include <doctest/doctest.h>

#include "tests/optimizers/core/machine/machine_files.hpp"

using starling::actors::load_meter;

TEST_CASE("a worker offers the least memory that any cgroup above it leaves, and no swap") {
  const support::machine_files machine;
  load_meter measure(machine.root.path());
  machine.write("proc/meminfo", "MemAvailable: 2097152 kB\nSwapFree: 2097152 kB\n");
  CHECK(measure().free_mb == 2048);
  SUBCASE("version 2") {
    machine.write("proc/self/cgroup", "0::/system.slice/worker.service\n");
    machine.write("sys/fs/cgroup/system.slice/worker.service/memory.max", "419430400\n");
    machine.write("sys/fs/cgroup/system.slice/memory.max", "209715200\n");
    machine.write("sys/fs/cgroup/system.slice/memory.stat", "anon 52428800\n");
  }
  SUBCASE("version 1") {
    machine.write("proc/self/cgroup", "4:memory:/batch/worker\n");
    machine.write("sys/fs/cgroup/memory/batch/memory.limit_in_bytes", "209715200\n");
    machine.write("sys/fs/cgroup/memory/batch/memory.stat", "total_rss 52428800\n");
  }
  CHECK(measure().free_mb == 150);
}

TEST_CASE("CPU use is measured since the previous measurement") {
  const support::machine_files machine;
  load_meter measure(machine.root.path());
  machine.write("proc/loadavg", "1.50 0.2 0.1 1/100 7\n");
  machine.write("proc/stat", "cpu 10 0 10 70 10 0 0 0 99 99\n");
  CHECK(measure().cpu_percent == 20);
  machine.write("proc/stat", "cpu 85 0 10 95 10 0 0 0 99 99\n");
  CHECK(measure().cpu_percent == 75);
  CHECK(measure().cpu_percent == 75);
  CHECK(measure().load == 1.5);
}
