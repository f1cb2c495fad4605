// The factors of a `library_product`; training/plan/library_products.hpp says why they are copied.
#include "bfloat16.cl"
#include "padded_runs.cl"

#ifdef ENTRY_copy_factor
#define RUNS ((COLUMNS + 7) / 8)

FUNCTION u32 rounded_pair(const float* x) {
  return bits_of(in_bfloat16(x[1])) | bits_of(in_bfloat16(x[0])) >> 16;
}

// A thread takes eight neighbours. With GROWS there are ROWS for each example. With HALVES it
// writes bfloat16.
KERNEL(copy_factor, u64 table, u64 from, u64 to) {
  BEGIN_PASS;
  const u32 at = BLOCK_X * THREADS_X + THREAD_X, row = at / RUNS;
  if (row >= PADDED_ROWS) return;
  const bool exists = row < ROWS * (GROWS ? examples : 1);
  float x[8];
  UNROLL for (i32 j = 0; j < 8; j += 4) {
    const i32 column = at % RUNS * 8 + j, count = exists ? COLUMNS - column : 0;
    load_run_or_zeros(PLACE(float, from), row * COLUMNS + column, count, ALIGNED, x + j);
  }
#if HALVES
  uint4 all;
  all.x = rounded_pair(x), all.y = rounded_pair(x + 2);
  all.z = rounded_pair(x + 4), all.w = rounded_pair(x + 6);
  PLACE(uint4, to)[at] = all;
#else
  store_run(x, 4, true, PLACE(float, to) + 8 * (u64)at);
  store_run(x + 4, 4, true, PLACE(float, to) + 8 * (u64)at + 4);
#endif
}
#endif
