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

// Reads what `finish_run` needs of a run. Several of these can be in flight before the first store.
FUNCTION void prepare_run(const destination* to, i32 batch, i32 row, i32 column, float* read) {
  const i32 at = c_index(batch, row, column);
  if (STORES && UPDATES) load_run(to->c + at, COLUMNS - column, C_VECTOR, read);
  if (ADDS) load_run(to->addend + at, COLUMNS - column, C_VECTOR, read);
}

FUNCTION void finish_run(MEMORY_PARAMETER, const destination* to, i32 batch, i32 row, i32 column,
                         float* x, float* read) {
  if (!STORES) return;
  const i32 at = c_index(batch, row, column), count = COLUMNS - column;
#if UPDATES
  add_correction(MEMORY, &to->update, to->c_offset + at, count, C_VECTOR, x, read);
  take_step(MEMORY, &to->update, to->c_offset + at, count, C_VECTOR, x, read);
  store_parameters(MEMORY, &to->update, to->c_offset + at, count, C_VECTOR, read);
#else
  float other[4];
  if (BIASED) load_run(to->bias + batch * BIAS_STRIDE + column, count, false, other);
  UNROLL for (i32 i = 0; i < 4; ++i) {
    x[i] *= float_of(SCALE);
    if (BIASED) x[i] += other[i];
    if (ADDS) x[i] += read[i];
  }
  if (KEEPS) store_run(x, count, C_VECTOR, to->kept + at);
  if (SLOPE) load_run(to->kept + at, count, C_VECTOR, other);
  UNROLL for (i32 i = 0; i < 4; ++i) {
    x[i] = SLOPE ? sloped(SLOPE, other[i], x[i]) : activated(CURVE, x[i]);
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

// One element, or four. It has no branch: for a zero it reads the operand's first, and drops that.
FUNCTION void fetch(GLOBAL const float* from, i32 at, bool is_vector, float* to) {
  float found[4];
  load_run(from + max(at, 0), 1, is_vector, found);
  UNROLL for (i32 e = 0; e < (is_vector ? 4 : 1); ++e) to[e] = at < 0 ? 0.0f : found[e];
}

// A tile is moved in runs of four, along the direction in which its operand is stored.
#define RUNS(side) (((side) * TILE_DEPTH / 4 + THREADS_X - 1) / THREADS_X)
#define FOR_EACH_RUN(side, along_depth)                                   \
  UNROLL for (i32 r = 0; r < RUNS(side); ++r) {                           \
    const i32 run = r * THREADS_X + THREAD_X;                             \
    const i32 i = along_depth ? run / 4 % side : run % (side / 4) * 4; \
    const i32 k = along_depth ? run / (4 * side) * 16 + run % 4 * 4 : run / (side / 4);     \
    if (side * TILE_DEPTH / 4 % THREADS_X != 0 && run >= side * TILE_DEPTH / 4) continue;

#define FETCH(side, along_depth, is_vector, index, from, first, end, first_k, to)          \
  FOR_EACH_RUN(side, along_depth)                                                          \
    UNROLL for (i32 e = 0; e < (is_vector ? 1 : 4); ++e) {                                 \
      const i32 own_i = first + i + (along_depth ? 0 : e);                                 \
      const i32 own_k = first_k + k + (along_depth ? e : 0);                               \
      const i32 at = (own_i < end) & (own_k < end_k) ? index(batch, own_i, own_k) : -1;    \
      fetch(from, at, is_vector, to[r] + e);                                               \
    }                                                                                      \
  }

#define STAGE(side, along_depth, from, tile)                                               \
  FOR_EACH_RUN(side, along_depth)                                                          \
    if (along_depth) {                                                                     \
      UNROLL for (i32 e = 0; e < 4; ++e) tile[IN_TILE(side, k + e, i)] = from[r][e];       \
    } else {                                                                               \
      *(LOCAL float4*)(tile + IN_TILE(side, k, i)) =                                       \
          FLOAT4(from[r][0], from[r][1], from[r][2], from[r][3]);                          \
    }                                                                                      \
  }

#define FETCH_BOTH(first_k)                                                                    \
  FETCH(TILE_ROWS, A_ALONG_DEPTH, A_VECTOR, a_index, of_a, first_row, rows, (first_k), next_a) \
  FETCH(TILE_COLUMNS, B_ALONG_DEPTH, B_VECTOR, b_index, of_b, first_column, COLUMNS, (first_k), \
        next_b)

#define SUM_SIDE (SUMS == 1 ? TILE_ROWS : TILE_COLUMNS)
#define SUMS_EACH ((SUM_SIDE + THREADS_X - 1) / THREADS_X)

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
  float next_a[RUNS(TILE_ROWS)][4], next_b[RUNS(TILE_COLUMNS)][4];
  FETCH_BOTH(begin_k)
  for (i32 at_k = begin_k; at_k < end_k; at_k += TILE_DEPTH) {
    STAGE(TILE_ROWS, A_ALONG_DEPTH, next_a, tile_a)
    STAGE(TILE_COLUMNS, B_ALONG_DEPTH, next_b, tile_b)
    BARRIER;
    FETCH_BOTH(at_k + TILE_DEPTH)
    multiply_tiles(tile_a, tile_b, exchange, sums);
    UNROLL for (i32 s = 0; s < SUMS_EACH; ++s) {
      const i32 i = s * THREADS_X + THREAD_X;
      if (!adds_up || i >= SUM_SIDE) continue;
      LOCAL const float* tile = SUMS == 1 ? (LOCAL float*)tile_a : (LOCAL float*)tile_b;
      for (i32 k = 0; k < TILE_DEPTH; ++k) totals[s] += tile[IN_TILE(SUM_SIDE, k, i)];
    }
    BARRIER;
  }

  const destination to = DESTINATION;
  GLOBAL float* part = PLACE(float, parts) + (SPLITS == 1 ? 0 : BLOCK_Y * PART_SIZE);
  UNROLL for (i32 square = 0; square < EACH_ROWS * EACH_COLUMNS / 16; ++square) {
    const i32 down = square / (EACH_COLUMNS / 4), across = square % (EACH_COLUMNS / 4);
    const i32 row = first_row + row_of(down), column = first_column + column_of(across);
    if (column >= COLUMNS) continue;
    float read[4][4];
    UNROLL for (i32 i = 0; i < 4; ++i) {
      if (SPLITS == 1 && row + i < rows) prepare_run(&to, batch, row + i, column, read[i]);
    }
    UNROLL for (i32 i = 0; i < 4; ++i) {
      if (row + i >= rows) continue;
      float* x = sums[4 * down + i] + 4 * across;
      if (SPLITS == 1) finish_run(MEMORY, &to, batch, row + i, column, x, read[i]);
      if (SPLITS > 1) store_run(x, 4, true, part + (row + i) * PADDED_COLUMNS + column);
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
  const i32 count = first_sum < 0 ? 4 : SUM_COUNT - first_sum;
  GLOBAL const float* part = PLACE(float, parts) + batch * SPLITS * PART_SIZE + at;
  float x[4] = {0.0f, 0.0f, 0.0f, 0.0f}, read[4];
  for (i32 split = 0; split < SPLITS; ++split) {
    load_run(part + split * PART_SIZE, count, count >= 4, read);
    UNROLL for (i32 i = 0; i < 4; ++i) x[i] += read[i];
  }
  const destination to = DESTINATION;
  if (first_sum < 0) {
    prepare_run(&to, batch, row, column, read);
    finish_run(MEMORY, &to, batch, row, column, x, read);
    return;
  }
  UNROLL for (i32 i = 0; i < 4; ++i) {
    if (i < count) finish_sum(MEMORY, &to, batch * BIAS_STRIDE + first_sum + i, x[i]);
  }
}
#endif
