// Means of sorted columns, for any number of rows up to ROWS, a power of two from 8 on.
//
// A block sorts COLUMNS columns at a time, in shared memory if IN_SHARED and else in its part of
// `scratch`. It is a bitonic sort, of which a thread does three steps on eight values in registers.
// One thread then sums each column, as the macro RANKS, NEAREST or MARKED says.
#include "rule_terms.cl"

// A gap after every eight rows spreads the threads over the banks.
#define PLACES ((ROWS + ROWS / 8) * COLUMNS)
#define VALUE(i) column[((i) + (i) / 8) * COLUMNS]
#define ABSENT float_of(0x7f800000u)

#if IN_SHARED
#define SPACE LOCAL
#else
#define SPACE GLOBAL
#endif

// The steps with the distances 4, 2 and 1 times `apart` of a merge of `merged` values, for one
// of the ROWS / 8 sets of eight values that they connect. Every other merge is descending.
FUNCTION void merge_eight(SPACE float* column, u32 set, u32 apart, u32 merged) {
  const u32 first = (set & ~(apart - 1)) * 8 + (set & (apart - 1));
  const u32 reversed = (first & merged) != 0 ? 7u : 0u;
  float v[8];
  UNROLL for (u32 j = 0; j < 8; ++j) v[j] = VALUE(first + (j ^ reversed) * apart);
  if (merged == 8) {
    X(0, 1) X(2, 3) X(0, 2) X(1, 3) X(1, 2)
    X(7, 6) X(5, 4) X(7, 5) X(6, 4) X(6, 5)
  }
  X(0, 4) X(1, 5) X(2, 6) X(3, 7)
  X(0, 2) X(1, 3) X(4, 6) X(5, 7)
  X(0, 1) X(2, 3) X(4, 5) X(6, 7)
  UNROLL for (u32 j = 0; j < 8; ++j) VALUE(first + (j ^ reversed) * apart) = v[j];
}

#if defined(RANKS)

FUNCTION float mean_of_ranks(SPACE float* column, u32 first, u32 last, float scale) {
  float sum = 0.0f;
  for (u32 i = first; i < last; ++i) sum += VALUE(i) * scale;
  sum /= (float)(last - first) * scale;
  CLAMP(sum, FLOAT_MOST)
  return sum;
}
#define FINISH(k) mean_of_ranks(column, (u32)a, (u32)b, float_of((u32)c))

#elif defined(NEAREST)

FUNCTION double wide_mean(SPACE float* column, u32 first, u32 last) {
  double sum = 0.0;
  for (u32 i = first; i < last; ++i) sum += (double)VALUE(i);
  return sum / (double)(last - first);
}

// As the window of `keep` ranks moves up, rank w + keep takes place w mod keep.
FUNCTION float mean_of_nearest(SPACE float* column, u32 n, u32 first, u32 last, u32 keep) {
  const double middle = wide_mean(column, first, last), twice = middle + middle;
  for (u32 w = 0; w + keep < n; ++w) {
    const float high = VALUE(w + keep);
    if (twice > (double)VALUE(w) + (double)high) VALUE(w % keep) = high;
  }
  return (float)wide_mean(column, 0, keep) + 0.0f;  // -0 becomes +0
}
#define FINISH(k) mean_of_nearest(column, (u32)count, (u32)a, (u32)b, (u32)c)

#else

// Copies of `filler` make up for marked values that are missing, at their place in the order.
FUNCTION float mean_of_marked(SPACE float* column, u32 n, u32 byzantine, u32 dropped_max,
                              float filler) {
  u32 marked = 0, below = 0;
  for (u32 i = 0; i < n; ++i) {
    marked += VALUE(i) < ABSENT ? 1u : 0u;
    below += VALUE(i) < filler ? 1u : 0u;
  }
  const u32 all = max(marked, 2 * byzantine + 1), fillers = all - marked;
  const u32 dropped = min(dropped_max, (all - 1) / 2);
  double sum = 0.0;
  for (u32 i = dropped; i < all - dropped; ++i) {
    sum += (double)(i < below ? VALUE(i) : i < below + fillers ? filler : VALUE(i - fillers));
  }
  return with_change_mark((float)(sum / (double)(all - 2 * dropped)), marked > byzantine);
}
#define FINISH(k) mean_of_marked(column, (u32)count, (u32)a, (u32)b, AT(const float, c)[k])

#endif

// a, b and c are the last arguments of the function that `FINISH` calls.
KERNEL(sorted_mean, u64 size, u64 rows, u64 count, u64 a, u64 b, u64 c, u64 scratch, u64 out) {
#if IN_SHARED
  SHARED float values[PLACES];
#else
  GLOBAL float* values = AT(float, scratch) + (u64)BLOCK_X * PLACES;
#endif
  // COLUMNS divides the number of threads, so each stays with one column.
  const u32 lane = THREAD_X / COLUMNS, lanes = THREADS_X / COLUMNS;
  SPACE float* column = values + THREAD_X % COLUMNS;
  for (u64 begin = (u64)BLOCK_X * COLUMNS; begin < size; begin += (u64)BLOCKS_X * COLUMNS) {
    const u64 k = begin + THREAD_X % COLUMNS;
    for (u32 set = lane; set < ROWS / 8; set += lanes) {
      float x[8];
      UNROLL for (u32 j = 0; j < 8; ++j) {
        x[j] = 8 * set + j < (u32)count && k < size ? ROW(8 * set + j)[k] : ABSENT;
#if defined(MARKED)
        x[j] = has_change_mark(x[j]) ? x[j] : ABSENT;
#endif
      }
      UNROLL for (u32 j = 0; j < 8; ++j) VALUE(8 * set + j) = x[j];
    }
    BARRIER;
    // The last three steps of a merge may repeat earlier ones, which changes nothing.
    u32 merged = 8, widest = 4;
    while (merged <= ROWS) {
      for (u32 set = lane; set < ROWS / 8; set += lanes) {
        merge_eight(column, set, widest < 4 ? 1u : widest / 4, merged);
      }
      const bool is_done = widest < 8;
      widest = is_done ? merged : widest / 8;
      merged = is_done ? 2 * merged : merged;
      BARRIER;
    }
    if (lane == 0 && k < size) AT(float, out)[k] = FINISH(k);
    BARRIER;
  }
}
