// The kernels of the rules that need no doubles and no sorting.
#include "rule_terms.cl"

KERNEL(weighted_mean, u64 size, u64 rows, u64 count, u64 factors, u64 divisor, u64 out) {
  const u64 k = COLUMN;
  if (k >= size) return;
  GLOBAL const float* factor = AT(const float, factors);
  float sum = 0.0f;
  u32 i = 0;
  for (; i + AHEAD <= (u32)count; i += AHEAD) {
    float x[AHEAD];
    UNROLL for (u32 a = 0; a < AHEAD; ++a) x[a] = ROW(i + a)[k];
    UNROLL for (u32 a = 0; a < AHEAD; ++a) sum += factor[i + a] * x[a];
  }
  for (; i < (u32)count; ++i) sum += factor[i] * ROW(i)[k];
  sum /= float_of((u32)divisor);
  CLAMP(sum, FLOAT_MOST)
  AT(float, out)[k] = sum;
}

// One thread for each chosen column of each row. The rows of `out` are `stride` apart.
KERNEL(chosen_columns, u64 size, u64 rows, u64 chosen, u64 columns, u64 stride, u64 out) {
  if (COLUMN >= size) return;
  const u64 i = COLUMN / columns, c = COLUMN % columns;
  AT(float, out)[i * stride + c] = ROW(i)[AT(const u64, chosen)[c]];
}

// One block for each row and part of the chosen columns.
KERNEL(count_signs, u64 rows, u64 chosen, u64 columns, u64 origin, u64 out) {
  SHARED u32 found[2][THREADS_X];
  const u64 part = BLOCK_Y;
  const u64 begin = part * columns / BLOCKS_Y, end = (part + 1) * columns / BLOCKS_Y;
  GLOBAL const float* row = ROW(BLOCK_X);
  u32 above = 0, below = 0;
  for (u64 c = begin + THREAD_X; c < end; c += THREADS_X) {
    const u64 k = AT(const u64, chosen)[c];
    const float value = row[k], from = OR_ZERO(origin, k);
    above += value > from ? 1u : 0u;
    below += value < from ? 1u : 0u;
  }
  found[0][THREAD_X] = above;
  found[1][THREAD_X] = below;
  BARRIER;
  if (THREAD_X == 0) {
    u64 all_above = 0, all_below = 0;
    for (u32 t = 0; t < THREADS_X; ++t) {
      all_above += found[0][t];
      all_below += found[1][t];
    }
    GLOBAL u64* counts = AT(u64, out) + 3 * (part * BLOCKS_X + BLOCK_X);
    counts[0] = all_above;
    counts[1] = end - begin - all_above - all_below;
    counts[2] = all_below;
  }
}

KERNEL(with_range, u64 size, u64 whole, u64 at, u64 part, u64 count, u64 out) {
  const u64 k = COLUMN;
  if (k >= size) return;
  AT(u32, out)[k] = k - at < count ? AT(const u32, part)[k - at] : AT(const u32, whole)[k];
}

// These two set a flag that was 0. All threads that write it write the same.

KERNEL(find_not_finite, u64 size, u64 values, u64 flag) {
  if (COLUMN < size && !isfinite(AT(const float, values)[COLUMN])) *AT(u32, flag) = 1;
}

KERNEL(find_difference, u64 size, u64 a, u64 b, u64 flag) {
  if (COLUMN < size && AT(const u32, a)[COLUMN] != AT(const u32, b)[COLUMN]) *AT(u32, flag) = 1;
}
