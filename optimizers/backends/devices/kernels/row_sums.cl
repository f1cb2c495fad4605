// The sum of a matrix's rows, of which there is one for each JOINED of the examples' PLACES.
#include "pass.cl"

#ifdef ENTRY_add_rows
#define SHARES (THREADS_X / LANES)

// A block takes LANES runs of four columns, and each of its SHARES every SHARES-th row. Zeros
// follow the COLUMNS sums, up to WRITTEN.
KERNEL(add_rows, u64 table, u64 from, u64 to) {
  SHARED float room[4 * THREADS_X];
  BEGIN_PASS;
  const i32 first = BLOCK_X * 4 * LANES, column = first + THREAD_X % LANES * 4;
  const u32 rows = column < COLUMNS ? (examples * PLACES + JOINED - 1) / JOINED : 0;
  GLOBAL const float* own = PLACE(float, from) + column;
  float sums[4] = {0.0f, 0.0f, 0.0f, 0.0f};
  _Pragma("unroll 4") for (u32 row = THREAD_X / LANES; row < rows; row += SHARES) {
    float x[4];
    load_run(own + row * STRIDE, COLUMNS - column, ALIGNED, x);
    UNROLL for (i32 e = 0; e < 4; ++e) sums[e] += x[e];
  }
  *(LOCAL float4*)(room + 4 * THREAD_X) = FLOAT4(sums[0], sums[1], sums[2], sums[3]);
  BARRIER;
  if (THREAD_X < 4 * LANES && first + THREAD_X < WRITTEN) {
    float sum = 0.0f;
    for (i32 share = 0; share < SHARES; ++share) sum += room[share * 4 * LANES + THREAD_X];
    PLACE(float, to)[first + THREAD_X] = sum;
  }
  END_PASS;
}
#endif
