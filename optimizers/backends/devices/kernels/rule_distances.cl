// Squared distances. The first two kernels sum one block of columns, cuts[BLOCK_Y] up to the next
// cut, and write one row of `out`. As on the processor, lane l of LANES sums every LANES-th column
// of the block, and the lanes are then added in order. `add_items` adds up the blocks.
#include "rule_terms.cl"

#if defined(IN_FLOAT)
#define NUMBER float
#define LANES 16
#define LANES_KEPT 4
#else
#define NUMBER double
#define LANES 8
#define LANES_KEPT 8
#endif

// Threads: 8 lanes by some rows.
KERNEL(distances_to_point, u64 cuts, u64 out, u64 rows, u64 count, u64 point) {
  SHARED double partial[THREADS_Y][8];
  const u64 i = (u64)BLOCK_X * THREADS_Y + THREAD_Y;
  const u64 begin = AT(const u64, cuts)[BLOCK_Y], end = AT(const u64, cuts)[BLOCK_Y + 1];
  const u64 whole = i < count ? begin + (end - begin) / 8 * 8 : begin;
  GLOBAL const float* row = ROW(i < count ? i : 0);
  double sum = 0.0;
  u64 k = begin + THREAD_X;
  for (; k + 8 * (AHEAD - 1) < whole; k += 8 * AHEAD) {
    float x[AHEAD], from[AHEAD];
    UNROLL for (u32 a = 0; a < AHEAD; ++a) {
      x[a] = row[k + 8 * a];
      from[a] = OR_ZERO(point, k + 8 * a);
    }
    UNROLL for (u32 a = 0; a < AHEAD; ++a) {
      const double apart = (double)x[a] - (double)from[a];
      sum += apart * apart;
    }
  }
  for (; k < whole; k += 8) {
    const double apart = (double)row[k] - (double)OR_ZERO(point, k);
    sum += apart * apart;
  }
  partial[THREAD_Y][THREAD_X % 8] = sum;
  BARRIER;
  if (THREAD_X == 0 && i < count) {
    double total = 0.0;
    for (u32 lane = 0; lane < 8; ++lane) total += partial[THREAD_Y][lane];
    for (u64 rest = whole; rest < end; ++rest) {
      const double apart = (double)row[rest] - (double)OR_ZERO(point, rest);
      total += apart * apart;
    }
    AT(double, out)[BLOCK_Y * count + i] = total;
  }
}

// A block has a tile of 16 × 16 pairs, and a thread one lane of 4 × 4 of them. The 32 rows pass
// through shared memory, STAGE columns at a time; a gap of LANES spreads them over the banks.
#define STAGE (8 * LANES)
#define STAGE_STRIDE (9 * LANES)

// Threads: LANES × 4 × 4. The pair i < j is at j (j - 1) / 2 + i, and tiles are counted alike.
KERNEL(distances_of_pairs, u64 cuts, u64 out, u64 rows, u64 count) {
  SHARED NUMBER staged[32 * STAGE_STRIDE];
  const u32 n = (u32)count, thread = (THREAD_Z * 4 + THREAD_Y) * LANES + THREAD_X;
  u32 tile_i = BLOCK_X, tile_j = 0;
  while (tile_i > tile_j) tile_i -= ++tile_j;
  const u64 begin = AT(const u64, cuts)[BLOCK_Y], end = AT(const u64, cuts)[BLOCK_Y + 1];
  NUMBER sum[16];
  UNROLL for (u32 s = 0; s < 16; ++s) sum[s] = 0;
  for (u64 at = begin; at < end; at += STAGE) {
    const u64 k = at + thread % STAGE;
    float x[16];
    UNROLL for (u32 s = 0; s < 16; ++s) {
      const u32 row = 16 * (s < 8 ? tile_i : tile_j) + 2 * (s % 8) + thread / STAGE;
      x[s] = row < n && k < end ? ROW(row)[k] : 0.0f;
    }
    UNROLL for (u32 s = 0; s < 16; ++s) {
      staged[(2 * s + thread / STAGE) * STAGE_STRIDE + thread % STAGE] = (NUMBER)x[s];
    }
    BARRIER;
    for (u32 step = 0; step < STAGE / LANES; ++step) {
      NUMBER a[4], b[4];
      UNROLL for (u32 p = 0; p < 4; ++p) {
        a[p] = staged[(4 * p + THREAD_Z) * STAGE_STRIDE + step * LANES + THREAD_X];
        b[p] = staged[(16 + 4 * p + THREAD_Y) * STAGE_STRIDE + step * LANES + THREAD_X];
      }
      UNROLL for (u32 s = 0; s < 16; ++s) {
        const NUMBER apart = a[s % 4] - b[s / 4];
        sum[s] += apart * apart;
      }
    }
    BARRIER;
  }
  UNROLL for (u32 s = 0; s < 16; ++s) {
    const u32 pair = (s / 4 * 4 + THREAD_Y) * 16 + s % 4 * 4 + THREAD_Z;
    staged[pair * (LANES + 1) + THREAD_X] = sum[s];
  }
  BARRIER;
  for (u32 pair = thread; pair < 256; pair += 16 * LANES) {
    const u64 i = 16 * tile_i + pair % 16, j = 16 * tile_j + pair / 16;
    if (i >= j || j >= count) continue;
    double total = 0.0;
    UNROLL for (u32 kept = 0; kept < LANES_KEPT; ++kept) {
      NUMBER part = staged[pair * (LANES + 1) + kept];
      for (u32 lane = kept + LANES_KEPT; lane < LANES; lane += LANES_KEPT) {
        part += staged[pair * (LANES + 1) + lane];
      }
      total += (double)part;
    }
    AT(double, out)[BLOCK_Y * (count * (count - 1) / 2) + j * (j - 1) / 2 + i] = total;
  }
}

// An item is `numbers` doubles, and `items` holds those from `first` to `last` - 1. Each is added
// to the item of `out` that `cuts` puts it in, which begins at zero. One thread for each sum.
KERNEL(add_items, u64 size, u64 numbers, u64 items, u64 first, u64 last, u64 cuts, u64 out) {
  if (COLUMN >= size) return;
  const u64 begin = AT(const u64, cuts)[COLUMN / numbers];
  const u64 next = AT(const u64, cuts)[COLUMN / numbers + 1];
  const u64 end = next < last ? next : last;
  GLOBAL const double* term = AT(const double, items) + COLUMN % numbers;
  double sum = begin < first ? AT(const double, out)[COLUMN] : 0.0;
  u64 t = begin < first ? first : begin;
  for (; t + AHEAD <= end; t += AHEAD) {
    double x[AHEAD];
    UNROLL for (u32 a = 0; a < AHEAD; ++a) x[a] = term[(t + a - first) * numbers];
    UNROLL for (u32 a = 0; a < AHEAD; ++a) sum += x[a];
  }
  for (; t < end; ++t) sum += term[(t - first) * numbers];
  AT(double, out)[COLUMN] = sum;
}
