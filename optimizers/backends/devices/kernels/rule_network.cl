// The mean of ranks of up to ROWS rows: each thread sorts one column in its registers.
//
// ROWS_MIN rows at least are there. The column is filled up with the least and the largest float,
// half of each, so that the median stays in the middle. NETWORK is the list of comparators. The
// SKIPPED places at each end are never kept, so the compiler drops what only they depend on.
#include "rule_terms.cl"

KERNEL(rank_mean, u64 size, u64 rows, u64 count, u64 first, u64 last, u64 scale_bits, u64 out) {
  const u64 k = COLUMN;
  if (k >= size) return;
  const u32 n = (u32)count, below = (ROWS - n) / 2;
  float v[ROWS];
  UNROLL for (u32 i = 0; i < ROWS; ++i) {
    v[i] = i < ROWS_MIN || i < n ? ROW(i)[k] : i < n + below ? -FLOAT_MOST : FLOAT_MOST;
  }
  NETWORK
  const u32 from = (u32)first + below, kept = (u32)(last - first);
  const float scale = float_of((u32)scale_bits);
  float sum = 0.0f;
  UNROLL for (u32 i = SKIPPED; i < ROWS - SKIPPED; ++i) {
    if (i - from < kept) sum += v[i] * scale;
  }
  sum /= (float)kept * scale;
  CLAMP(sum, FLOAT_MOST)
  AT(float, out)[k] = sum;
}
