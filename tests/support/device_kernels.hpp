#pragma once

#include <optional>
#include <string>

#include "optimizers/backends/devices/runtime/kernel_files_driver.hpp"

namespace support {

/// The product's kernel files, and two for the tests of the drivers themselves.
inline starling::optimizers::devices::kernel_files test_kernel_files() {
  return [](const std::string& name) -> std::optional<std::string> {
    if (name == "broken.cl") return "KERNEL(broken, u64 to) { *AT(u32, to) = undeclared_name; }";
    if (name != "test.cl") return starling::optimizers::devices::default_kernel_files()(name);
    return R"(
KERNEL(add_one, u64 values, u64 count) {
  const u32 i = BLOCK_X * THREADS_X + THREAD_X;
  if (i < count) AT(float, values)[i] += 1;
}

#ifdef ENTRY_reverse
FUNCTION float mirrored(LOCAL const float* tile) { return tile[THREADS_X - 1 - THREAD_X]; }
KERNEL(reverse, u64 values) {
  SHARED float tile[THREADS_X];
  tile[THREAD_X] = AT(float, values)[THREAD_X];
  if (HAS_BARRIER) BARRIER;
  AT(float, values)[THREAD_X] = mirrored(tile);
}
#endif

FUNCTION GLOBAL float4* first_in(MEMORY_PARAMETER, u64 table) {
  return AT(float4, *AT(u64, table));
}
KERNEL(round_off, u64 table) {
  GLOBAL float4* RESTRICT at = first_in(MEMORY, table) + BLOCK_Z * THREADS_X + THREAD_X;
  const float4 v = *at;
  const float same = isfinite(v.x) ? fmin(float_of(bits_of(v.x)), INFINITY) : NAN;
  *at = FLOAT4(same * v.y + v.z, fma(v.x, v.y, v.z), v.x / v.y, sqrt(v.x));
}

#ifdef ENTRY_spill
KERNEL(spill, u64 values, u64 rounds) {
  GLOBAL float* at = AT(float, values) + THREAD_X;
  float held[300];
  UNROLL for (int i = 0; i < 300; ++i) held[i] = at[i * THREADS_X];
  for (u64 round = 0; round < rounds; ++round) {
    UNROLL for (int i = 0; i < 300; ++i) held[i] *= held[(i + 7) % 300];
  }
  UNROLL for (int i = 0; i < 300; ++i) at[i * THREADS_X] = held[i];
}
#endif
)";
  };
}

}  // namespace support
