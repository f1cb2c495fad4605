// Causal attention that stores no scores (Dao, "FlashAttention-2", 2023). A block takes some places
// of one head, and goes through the others in tiles. `asked` has the queries, keys and values of
// each place. A head's WIDTH numbers are taken in slices, and BLOCK_Y says which one is written.
#include "attention_tile.cl"
#include "padded_runs.cl"
#include "warp_sums.cl"

#define CHANNELS (HEADS * WIDTH)
#define SLICES ((WIDTH + SLICE - 1) / SLICE)
#define OWN_SLICE (SLICES == 1 ? 0 : (i32)BLOCK_Y)
#define BLOCK_ROWS (THREADS_X / LANES * OWN_ROWS)
#define ROW_BLOCKS ((LENGTH + BLOCK_ROWS - 1) / BLOCK_ROWS)
#define WARP_ROWS (32 / LANES * OWN_ROWS)
// The emulation of tensor cores has barriers, so its warps cannot skip a tile that is masked.
#define SKIPS (!USES_MMA || TENSOR_CORES)

#define ROLLED _Pragma("unroll 1")
#define FOR_OWN(count) \
  UNROLL for (i32 r = 0; r < OWN_ROWS; ++r) UNROLL for (i32 j = 0; j < (count); ++j)

// `in_narrow` and `in_wide`: where the head begins in rows of CHANNELS, and of 3 CHANNELS.
#define BEGIN_HEAD                                                                  \
  SHARED float of_keys[TILE * TILE_STRIDE];                                         \
  SHARED float of_values[TILE * TILE_STRIDE];                                       \
  SHARED float room[THREADS_X];                                                     \
  SHARED u32 exchange[EXCHANGE_SIZE];                                               \
  BEGIN_PASS;                                                                       \
  const u32 head = BLOCK_X / ROW_BLOCKS, example = head / HEADS;                    \
  if (example >= examples) return;                                                  \
  const i32 first_row = BLOCK_X % ROW_BLOCKS * BLOCK_ROWS;                          \
  const i32 warp_row = first_row + THREAD_X / 32 * WARP_ROWS;                       \
  const u32 in_narrow = example * LENGTH * CHANNELS + head % HEADS * WIDTH;         \
  const u32 in_wide = example * LENGTH * 3 * CHANNELS + head % HEADS * WIDTH;       \
  GLOBAL const float* queries = PLACE(float, asked) + in_wide;                      \
  GLOBAL const float* keys = queries + CHANNELS;                                    \
  GLOBAL const float* values = keys + CHANNELS

// A head has zeros beyond its places and its width.
FUNCTION void load_of_head(GLOBAL const float* from, i32 stride, i32 row, i32 column, float* to) {
  const i32 count = row < LENGTH ? WIDTH - column : 0;
  load_run_or_zeros(from, row * stride + column, count, WIDTH % 4 == 0, to);
}

FUNCTION void load_own(GLOBAL const float* from, i32 stride, i32 first_row, i32 slice,
                       float (*to)[OF_SLICE]) {
  FOR_OWN(OF_SLICE / 4) {
    const i32 column = slice * SLICE + own_column(4 * j);
    load_of_head(from, stride, first_row + own_row(r), column, to[r] + 4 * j);
  }
}

FUNCTION void store_own(float (*from)[OF_SLICE], i32 stride, i32 first_row, GLOBAL float* to) {
  FOR_OWN(OF_SLICE / 4) {
    const i32 row = first_row + own_row(r), column = OWN_SLICE * SLICE + own_column(4 * j);
    if (row >= LENGTH || column >= WIDTH) continue;
    store_run(from[r] + 4 * j, WIDTH - column, WIDTH % 4 == 0, to + row * stride + column);
  }
}

FUNCTION void load_tile(GLOBAL const float* from, i32 stride, i32 first, i32 slice,
                        LOCAL float* tile) {
  UNROLL for (i32 base = 0; base < TILE * SLICE; base += 4 * THREADS_X) {
    const i32 at = base + 4 * THREAD_X, row = at / SLICE, column = at % SLICE;
    if (TILE * SLICE % (4 * THREADS_X) != 0 && row >= TILE) continue;
    float x[4];
    load_of_head(from, stride, first + row, slice * SLICE + column, x);
    *(LOCAL float4*)(tile + IN_ROWS(row, column)) = FLOAT4(x[0], x[1], x[2], x[3]);
  }
}

#ifdef ENTRY_attend
// `log_sums`: of each softmax's denominator, for the way back.
KERNEL(attend, u64 table, u64 asked, u64 gathered, u64 log_sums) {
  BEGIN_HEAD;
  float query[OWN_ROWS][OF_SLICE], sums[OWN_ROWS][OF_SLICE], largest[OWN_ROWS], total[OWN_ROWS];
  FOR_OWN(OF_SLICE) sums[r][j] = 0.0f;
  FOR_OWN(1) largest[r] = -INFINITY, total[r] = 0.0f;
  if (SLICES == 1) load_own(queries, 3 * CHANNELS, first_row, 0, query);
  ROLLED for (i32 first = 0; first < min(LENGTH, first_row + BLOCK_ROWS); first += TILE) {
    const bool is_seen = !SKIPS || first < warp_row + WARP_ROWS;
    float shares[OWN_ROWS][OF_TILE];
    FOR_OWN(OF_TILE) shares[r][j] = 0.0f;
    load_tile(values, 3 * CHANNELS, first, OWN_SLICE, of_values);
    ROLLED for (i32 slice = 0; slice < SLICES; ++slice) {
      if (SLICES > 1) load_own(queries, 3 * CHANNELS, first_row, slice, query);
      load_tile(keys, 3 * CHANNELS, first, slice, of_keys);
      BARRIER;
      if (is_seen) dot_rows(query, of_keys, exchange, shares);
      if (SLICES > 1) BARRIER;
    }
    if (is_seen) {
      UNROLL for (i32 r = 0; r < OWN_ROWS; ++r) {
        float now = largest[r];
        UNROLL for (i32 j = 0; j < OF_TILE; ++j) {
          const bool is_later = first + own_column(j) > first_row + own_row(r);
          shares[r][j] = is_later ? -INFINITY : shares[r][j] * float_of(SCALE);
          now = fmax(now, shares[r][j]);
        }
        now = largest_in_warp(now, LANES, room);
        const float shrunk = exp(largest[r] - now);
        largest[r] = now;
        total[r] *= shrunk;
        UNROLL for (i32 j = 0; j < OF_SLICE; ++j) sums[r][j] *= shrunk;
        UNROLL for (i32 j = 0; j < OF_TILE; ++j) {
          shares[r][j] = exp(shares[r][j] - now);
          total[r] += shares[r][j];
        }
      }
      add_weighted_rows(shares, of_values, exchange, sums);
    }
    BARRIER;
  }
  FOR_OWN(1) total[r] = sum_in_warp(total[r], LANES, room);
  FOR_OWN(OF_SLICE) sums[r][j] *= 1.0f / total[r];
  store_own(sums, CHANNELS, first_row, PLACE(float, gathered) + in_narrow);
  FOR_OWN(1) {
    const i32 row = first_row + own_row(r);
    if (row >= LENGTH || OWN_SLICE != 0 || THREAD_X % LANES != 0) continue;
    PLACE(float, log_sums)[head * LENGTH + row] = largest[r] + log(total[r]);
  }
  END_PASS;
}
#endif

#ifdef ENTRY_attend_back
// Writes the deltas of the queries, and `means`: of each query, the mean derivative by its shares.
// With BY_KEYS it reads those, and writes the deltas of the keys and values. That is the same work
// transposed: the block's own rows are keys and values, and the tiles are queries and deltas.
KERNEL(attend_back, u64 table, u64 asked, u64 gathered, u64 log_sums, u64 deltas, u64 means,
       u64 below) {
  SHARED float tile_log_sums[TILE];
  SHARED float tile_means[TILE];
  BEGIN_HEAD;
  GLOBAL const float* above = PLACE(float, deltas) + in_narrow;
  GLOBAL const float* head_log_sums = PLACE(float, log_sums) + head * LENGTH;
  GLOBAL float* head_means = PLACE(float, means) + head * LENGTH;
  float x[OWN_ROWS][OF_SLICE], y[OWN_ROWS][OF_SLICE], log_sum[OWN_ROWS], mean[OWN_ROWS];
#if !BY_KEYS
  FOR_OWN(1) mean[r] = 0.0f;
  ROLLED for (i32 slice = 0; slice < SLICES; ++slice) {
    load_own(PLACE(float, gathered) + in_narrow, CHANNELS, first_row, slice, x);
    load_own(above, CHANNELS, first_row, slice, y);
    FOR_OWN(OF_SLICE) mean[r] = fma(x[r][j], y[r][j], mean[r]);
  }
  FOR_OWN(1) mean[r] = sum_in_warp(mean[r], LANES, room);
  FOR_OWN(1) {
    const i32 row = first_row + own_row(r);
    log_sum[r] = row < LENGTH ? head_log_sums[row] : 0.0f;
    if (row < LENGTH && OWN_SLICE == 0 && THREAD_X % LANES == 0) head_means[row] = mean[r];
  }
#endif
#define LOAD_BOTH(slice)                                                   \
  load_own(BY_KEYS ? keys : queries, 3 * CHANNELS, first_row, (slice), x); \
  load_own(BY_KEYS ? values : above, (BY_KEYS ? 3 : 1) * CHANNELS, first_row, (slice), y)

  float x_deltas[OWN_ROWS][OF_SLICE], value_deltas[OWN_ROWS][OF_SLICE];
  FOR_OWN(OF_SLICE) x_deltas[r][j] = value_deltas[r][j] = 0.0f;
  if (SLICES == 1) {
    LOAD_BOTH(0);
  }
  const i32 end = BY_KEYS ? LENGTH : min(LENGTH, first_row + BLOCK_ROWS);
  ROLLED for (i32 first = BY_KEYS ? first_row : 0; first < end; first += TILE) {
    const bool is_seen =
        !SKIPS || (BY_KEYS ? first + TILE > warp_row : first < warp_row + WARP_ROWS);
    float shares[OWN_ROWS][OF_TILE], slopes[OWN_ROWS][OF_TILE];
    FOR_OWN(OF_TILE) shares[r][j] = slopes[r][j] = 0.0f;
    if (BY_KEYS && THREAD_X < TILE) {
      const i32 query = first + THREAD_X;
      tile_log_sums[THREAD_X] = query < LENGTH ? head_log_sums[query] : 0.0f;
      tile_means[THREAD_X] = query < LENGTH ? head_means[query] : 0.0f;
    }
    ROLLED for (i32 turn = 1; turn <= SLICES; ++turn) {
      const i32 slice = (OWN_SLICE + turn) % SLICES;  // Its own comes last, and stays in the tiles.
      if (SLICES > 1) {
        LOAD_BOTH(slice);
      }
      load_tile(BY_KEYS ? queries : keys, 3 * CHANNELS, first, slice, of_keys);
      load_tile(BY_KEYS ? above : values, (BY_KEYS ? 1 : 3) * CHANNELS, first, slice, of_values);
      BARRIER;
      if (is_seen) {
        dot_rows(x, of_keys, exchange, shares);
        dot_rows(y, of_values, exchange, slopes);
      }
      // It also keeps the compiler from holding whole tiles in registers for the next products.
      if (SLICES > 1 || !USES_MMA) BARRIER;
    }
    if (is_seen) {
      FOR_OWN(OF_TILE) {
        const i32 own = first_row + own_row(r), i = own_column(j);
        const bool is_later = BY_KEYS ? own > first + i : first + i > own;
        const float shift = BY_KEYS ? tile_log_sums[i] : log_sum[r];
        shares[r][j] = exp(is_later ? -INFINITY : shares[r][j] * float_of(SCALE) - shift);
        slopes[r][j] = shares[r][j] * (slopes[r][j] - (BY_KEYS ? tile_means[i] : mean[r]));
      }
      add_weighted_rows(slopes, of_keys, exchange, x_deltas);
      if (BY_KEYS) add_weighted_rows(shares, of_values, exchange, value_deltas);
    }
    BARRIER;
  }
  GLOBAL float* to = PLACE(float, below) + in_wide;
  FOR_OWN(OF_SLICE) x_deltas[r][j] *= float_of(SCALE);
  store_own(x_deltas, 3 * CHANNELS, first_row, to + BY_KEYS * CHANNELS);
  if (BY_KEYS) store_own(value_deltas, 3 * CHANNELS, first_row, to + 2 * CHANNELS);
  END_PASS;
}
#endif
