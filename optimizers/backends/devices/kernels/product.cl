// C = A B for each node and each matrix of a batch; training/plan/product.hpp explains the macros.
#include "curves.cl"
#include "product_tile.cl"
#include "update_rule.cl"

#define TILES_ACROSS ((COLUMNS + TILE_COLUMNS - 1) / TILE_COLUMNS)
#define PADDED_COLUMNS ((COLUMNS + 3) / 4 * 4)
#define SUM_COUNT (SUMS == 1 ? rows : SUMS == 2 ? COLUMNS : 0)
// One split's share of a matrix: its sums, then those of the bias.
#define PART_SIZE (rows * PADDED_COLUMNS + (SUM_COUNT + 3) / 4 * 4)

typedef struct {
  GLOBAL float* c;
  GLOBAL const float* bias;
  GLOBAL const float* addend;
  GLOBAL float* kept;
  GLOBAL float* sums;
  u64 c_offset, sums_offset;
  update_entry update;
} destination;

#define PRODUCT_PARAMETERS \
  u64 table, u64 a, u64 b, u64 c, u64 bias, u64 addend, u64 kept, u64 bias_sums, u64 parts

#define BEGIN_PRODUCT(batch_index)                                                       \
  BEGIN_PASS;                                                                            \
  const i32 rows = ROWS * (GROWS == 0 ? (i32)examples : 1);                              \
  const i32 depth = DEPTH * (GROWS == 1 ? (i32)examples : 1);                            \
  const i32 batch = (batch_index);                                                       \
  if (GROWS == 2 && batch >= BATCH * (i32)examples) return

#define DESTINATION                                                                      \
  {PLACE(float, c),         PLACE(float, bias), PLACE(float, addend), PLACE(float, kept), \
   PLACE(float, bias_sums), OFFSET_OF(c),       OFFSET_OF(bias_sums), node->update}

FUNCTION i32 c_index(i32 batch, i32 row, i32 column) {
  return C_INDEX;
}

FUNCTION void load_bias(const destination* to, i32 batch, i32 column, float* bias) {
  if (BIASED) load_run(to->bias + batch * BIAS_STRIDE + column, COLUMNS - column, false, bias);
}

// What `finish_run` reads of a run. Several of these can be in flight before the first store.
typedef struct {
  float term[4];  // The parameters, or the addend.
  float kept[4];
} run_reads;

FUNCTION void prepare_run(const destination* to, i32 batch, i32 row, i32 column, run_reads* read) {
  const i32 at = c_index(batch, row, column);
  if (STORES && UPDATES) load_run(to->c + at, COLUMNS - column, C_VECTOR, read->term);
  if (ADDS) load_run(to->addend + at, COLUMNS - column, C_VECTOR, read->term);
  if (SLOPE) load_run(to->kept + at, COLUMNS - column, C_VECTOR, read->kept);
}

FUNCTION void finish_run(MEMORY_PARAMETER, const destination* to, i32 batch, i32 row, i32 column,
                         float* x, const float* bias, run_reads* read) {
  if (!STORES) return;
  const i32 at = c_index(batch, row, column), count = COLUMNS - column;
#if UPDATES
  add_correction(MEMORY, &to->update, to->c_offset + at, count, C_VECTOR, x, read->term);
  take_step(MEMORY, &to->update, to->c_offset + at, count, C_VECTOR, x, read->term);
  store_parameters(MEMORY, &to->update, to->c_offset + at, count, C_VECTOR, read->term);
#else
  UNROLL for (i32 i = 0; i < 4; ++i) {
    x[i] *= float_of(SCALE);
    if (BIASED) x[i] += bias[i];
    if (ADDS) x[i] += read->term[i];
  }
  if (KEEPS) store_run(x, count, C_VECTOR, to->kept + at);
  UNROLL for (i32 i = 0; i < 4; ++i) {
    x[i] = SLOPE ? sloped(SLOPE, read->kept[i], x[i]) : activated(CURVE, x[i]);
  }
  store_run(x, count, C_VECTOR, to->c + at);
#endif
}

FUNCTION void finish_sum(MEMORY_PARAMETER, const destination* to, i32 at, float sum) {
#if UPDATES
  float g[4] = {sum, 0.0f, 0.0f, 0.0f}, w[4] = {to->sums[at], 0.0f, 0.0f, 0.0f};
  add_correction(MEMORY, &to->update, to->sums_offset + at, 1, false, g, w);
  take_step(MEMORY, &to->update, to->sums_offset + at, 1, false, g, w);
  store_parameters(MEMORY, &to->update, to->sums_offset + at, 1, false, w);
#else
  to->sums[at] = sum;
#endif
}

#ifdef ENTRY_product

FUNCTION i32 a_index(i32 batch, i32 i, i32 k) {
  return A_INDEX;
}
FUNCTION i32 b_index(i32 batch, i32 i, i32 k) {
  return B_INDEX;
}

// One element, or four. Nothing here waits for them, so they arrive during a multiplication.
FUNCTION void fetch(GLOBAL const float* from, i32 at, bool exists, bool is_vector, float* to) {
  float found[4] = {0.0f, 0.0f, 0.0f, 0.0f};
  if (exists) load_run(from + at, 1, is_vector, found);
  UNROLL for (i32 e = 0; e < (is_vector ? 4 : 1); ++e) to[e] = found[e];
}

// A tile is moved in runs of four, along the direction in which its operand is stored. Where that
// is not the depth, a thread takes the LINES runs that share their words.
#define LINES(along_depth) (along_depth ? 1 : PACKED)
#define PIECES(side, along_depth) (side * TILE_DEPTH / 4 / LINES(along_depth))
#define TURNS(side, along_depth) ((PIECES(side, along_depth) + THREADS_X - 1) / THREADS_X)
#define FETCHED(name, side, along_depth) float name[TURNS(side, along_depth)][LINES(along_depth)][4]
#define FOR_EACH_PIECE(side, along_depth)                                                  \
  UNROLL for (i32 r = 0; r < TURNS(side, along_depth); ++r) {                              \
    const u32 own = THREAD_X % THREADS_X, before = r * THREADS_X;                          \
    const u32 i = PIECE_I(side, along_depth, before) + PIECE_I(side, along_depth, own);    \
    const u32 k = PIECE_K(side, along_depth, before) + PIECE_K(side, along_depth, own);    \
    if (PIECES(side, along_depth) < THREADS_X && own >= PIECES(side, along_depth)) continue;
// All sizes are powers of two, so these add up over the bits of `piece`.
#define PIECE_I(side, along_depth, piece) (along_depth ? piece / 4 % side : piece % (side / 4) * 4)
#define PIECE_K(side, along_depth, piece) \
  (along_depth ? piece / (4 * side) * 16 + piece % 4 * 4 : piece / (side / 4) * PACKED)

#define FETCH(side, along_depth, is_vector, index, from, first, end, first_k, to)       \
  FOR_EACH_PIECE(side, along_depth)                                                     \
    UNROLL for (i32 n = 0; n < 4 * LINES(along_depth); n += is_vector ? 4 : 1) {        \
      const i32 own_i = first + i + (along_depth ? 0 : n % 4);                          \
      const i32 own_k = first_k + k + (along_depth ? n : n / 4);                        \
      const i32 at = index(batch, own_i, own_k);                                        \
      const bool exists = (own_i < end) & (own_k < end_k) & (at >= 0);                  \
      fetch(from, at, exists, is_vector, to[r][n / 4] + n % 4);                         \
    }                                                                                   \
  }

#define STAGE(side, along_depth, from, tile)                                                    \
  FOR_EACH_PIECE(side, along_depth)                                                             \
    LOCAL float* to = tile + IN_TILE(side, k / PACKED, i);                                      \
    const float *x = from[r][0], *y = from[r][LINES(along_depth) - 1];                          \
    if (along_depth) {                                                                          \
      UNROLL for (i32 e = 0; e < 4; e += PACKED) {                                              \
        to[e / PACKED * TILE_STRIDE(side)] = word_of(x[e], x[e + PACKED - 1]);                  \
      }                                                                                         \
    } else {                                                                                    \
      *(LOCAL float4*)to = FLOAT4(word_of(x[0], y[0]), word_of(x[1], y[1]), word_of(x[2], y[2]), \
                                  word_of(x[3], y[3]));                                         \
    }                                                                                           \
  }

#define FETCH_BOTH(first_k)                                                                    \
  FETCH(TILE_ROWS, A_ALONG_DEPTH, A_VECTOR, a_index, of_a, first_row, rows, (first_k), next_a) \
  FETCH(TILE_COLUMNS, B_ALONG_DEPTH, B_VECTOR, b_index, of_b, first_column, COLUMNS, (first_k), \
        next_b)

#define SUM_SIDE (SUMS == 1 ? TILE_ROWS : TILE_COLUMNS)
#define SUMS_EACH ((SUM_SIDE + THREADS_X - 1) / THREADS_X)

#define FOR_FOUR_RUNS                                                                  \
  UNROLL for (i32 n = 0; n < 4; ++n) {                                                 \
    const i32 i = (first + 4 * n) / EACH_COLUMNS, j = (first + 4 * n) % EACH_COLUMNS;  \
    const i32 row = first_row + row_of(i), column = first_column + column_of(j / 4);   \
    if (row >= rows || column >= COLUMNS) continue;

// In a shallow product, what the epilogue reads is brought into the cache meanwhile.
#define PREFETCHES (SPLITS == 1 && STORES && (UPDATES || SLOPE || ADDS))
#define PREFETCH_DEPTH_MAX 128

// The next tiles are fetched into registers while the present ones are multiplied.
KERNEL(product, PRODUCT_PARAMETERS) {
  SHARED float tile_a[TILE_SIZE(TILE_ROWS)];
  SHARED float tile_b[TILE_SIZE(TILE_COLUMNS)];
  SHARED u32 exchange[EXCHANGE_SIZE];
  BEGIN_PRODUCT(BLOCK_Y / SPLITS);
  const i32 first_row = BLOCK_X / TILES_ACROSS * TILE_ROWS;
  const i32 first_column = BLOCK_X % TILES_ACROSS * TILE_COLUMNS;
  if (first_row >= rows) return;
  const i32 begin_k = SPLITS == 1 ? 0 : BLOCK_Y % SPLITS * SPLIT_DEPTH;
  const i32 end_k = SPLITS == 1 ? depth : min(depth, begin_k + SPLIT_DEPTH);
  const bool adds_up = SUMS != 0 && (SUMS == 1 ? first_column : first_row) == 0;
  GLOBAL const float* of_a = PLACE(float, a);
  GLOBAL const float* of_b = PLACE(float, b);

  float sums[EACH_ROWS][EACH_COLUMNS], totals[SUMS_EACH];
  UNROLL for (i32 i = 0; i < EACH_ROWS; ++i) {
    UNROLL for (i32 j = 0; j < EACH_COLUMNS; ++j) sums[i][j] = 0.0f;
  }
  UNROLL for (i32 s = 0; s < SUMS_EACH; ++s) totals[s] = 0.0f;
  FETCHED(next_a, TILE_ROWS, A_ALONG_DEPTH);
  FETCHED(next_b, TILE_COLUMNS, B_ALONG_DEPTH);
  FETCH_BOTH(begin_k)
  if (PREFETCHES && depth <= PREFETCH_DEPTH_MAX) {
    for (u32 n = 8 * THREAD_X; n < TILE_ROWS * TILE_COLUMNS; n += 8 * THREADS_X) {
      const i32 row = first_row + n / TILE_COLUMNS, column = first_column + n % TILE_COLUMNS;
      if (row >= rows || column >= COLUMNS) continue;
      const u64 read = UPDATES ? c : SLOPE ? kept : addend;
      PREFETCH(PLACE(float, read) + c_index(batch, row, column));
    }
  }
  // One turn has no condition: PoCL mistakes the branches after a barrier that may be skipped.
  for (i32 at_k = begin_k; ONE_TURN || at_k < end_k; at_k += TILE_DEPTH) {
    STAGE(TILE_ROWS, A_ALONG_DEPTH, next_a, tile_a)
    STAGE(TILE_COLUMNS, B_ALONG_DEPTH, next_b, tile_b)
#if !ONE_TURN  // Before the barrier, or the compiler delays the loads to save registers.
    FETCH_BOTH(at_k + TILE_DEPTH)
#endif
    BARRIER;
    multiply_tiles(tile_a, tile_b, exchange, sums);
    UNROLL for (i32 s = 0; s < SUMS_EACH; ++s) {
      const i32 i = s * THREADS_X + THREAD_X;
      if (!adds_up || i >= SUM_SIDE) continue;
      LOCAL const float* tile = SUMS == 1 ? (LOCAL float*)tile_a : (LOCAL float*)tile_b;
      UNROLL for (i32 k = 0; k < TILE_WORDS; ++k) {
        totals[s] += sum_in(tile[IN_TILE(SUM_SIDE, k, i)]);
      }
    }
#if ONE_TURN
    break;
#endif
    BARRIER;
  }

  const destination to = DESTINATION;
  GLOBAL float* part = PLACE(float, parts) + (SPLITS == 1 ? 0 : BLOCK_Y * PART_SIZE);
  float biases[EACH_COLUMNS];
  UNROLL for (i32 j = 0; j < EACH_COLUMNS; j += 4) {
    if (SPLITS == 1) load_bias(&to, batch, first_column + column_of(j / 4), biases + j);
  }
  // Four runs at a time, row after row.
  UNROLL for (i32 first = 0; first < EACH_ROWS * EACH_COLUMNS; first += 16) {
    run_reads read[4];
    FOR_FOUR_RUNS
      if (SPLITS == 1) prepare_run(&to, batch, row, column, read + n);
    }
    FOR_FOUR_RUNS
      float* x = sums[i] + j;
      if (SPLITS == 1) finish_run(MEMORY, &to, batch, row, column, x, biases + j, read + n);
      if (SPLITS > 1) store_run(x, 4, true, part + (row * PADDED_COLUMNS + column));
    }
  }
  UNROLL for (i32 s = 0; s < SUMS_EACH; ++s) {
    const i32 i = s * THREADS_X + THREAD_X, at = (SUMS == 1 ? first_row : first_column) + i;
    if (!adds_up || i >= SUM_SIDE || at >= SUM_COUNT) continue;
    if (SPLITS == 1) finish_sum(MEMORY, &to, batch * BIAS_STRIDE + at, totals[s]);
    if (SPLITS > 1) part[rows * PADDED_COLUMNS + at] = totals[s];
  }
  END_PASS;
}
#endif

#ifdef ENTRY_join_splits
// Adds the parts of a split sum in their order. A thread takes a run of four.
KERNEL(join_splits, PRODUCT_PARAMETERS) {
  BEGIN_PRODUCT(BLOCK_Y);
  const i32 at = (BLOCK_X * THREADS_X + THREAD_X) * 4;
  if (at >= PART_SIZE) return;
  const i32 row = at / PADDED_COLUMNS, column = at % PADDED_COLUMNS;
  const i32 first_sum = at - rows * PADDED_COLUMNS;
  GLOBAL const float* part = PLACE(float, parts) + batch * SPLITS * PART_SIZE + at;
  float x[4] = {0.0f, 0.0f, 0.0f, 0.0f};
  _Pragma("unroll 8") for (i32 split = 0; split < SPLITS; ++split) {
    float term[4];
    load_run(part + split * PART_SIZE, 4, true, term);
    UNROLL for (i32 i = 0; i < 4; ++i) x[i] += term[i];
  }
  const destination to = DESTINATION;
  if (first_sum < 0) {
    float biases[4];
    run_reads read;
    load_bias(&to, batch, column, biases);
    prepare_run(&to, batch, row, column, &read);
    finish_run(MEMORY, &to, batch, row, column, x, biases, &read);
    return;
  }
  UNROLL for (i32 i = 0; i < 4; ++i) {
    if (first_sum + i >= SUM_COUNT) continue;
    finish_sum(MEMORY, &to, batch * BIAS_STRIDE + first_sum + i, x[i]);
  }
}
#endif
