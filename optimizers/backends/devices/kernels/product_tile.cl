// The innermost product: of a tile of A and one of B in shared memory, into each thread's
// EACH_ROWS × EACH_COLUMNS sums. In both forms these are squares of 4 × 4 neighbours, which begin
// at `row_of` and `column_of`. FACTORS: 0 float32, 1 TF32, 2 bfloat16.
#include "bfloat16.cl"

// Where a tile holds its i-th row or column at depth k. The padding and the exchange of groups of
// eight keep the threads of a warp in different banks, both when they store and when they load.
#define TILE_SIZE(side) (TILE_DEPTH * ((side) + 8))
#define IN_TILE(side, k, i) ((k) * ((side) + 8) + ((i) ^ ((((k) & 12) * 2) & ((side) - 1))))

FUNCTION void load_four(LOCAL const float* from, float* to) {
  const float4 all = *(LOCAL const float4*)from;
  to[0] = all.x, to[1] = all.y, to[2] = all.z, to[3] = all.w;
}

#if !USES_MMA

#define EXCHANGE_SIZE 1
#define ACROSS (TILE_COLUMNS / EACH_COLUMNS)

FUNCTION i32 row_of(i32 square) {
  return (square * (TILE_ROWS / EACH_ROWS) + THREAD_X / ACROSS) * 4;
}
FUNCTION i32 column_of(i32 square) {
  return (square * ACROSS + THREAD_X % ACROSS) * 4;
}

FUNCTION void multiply_tiles(LOCAL const float* a, LOCAL const float* b, LOCAL u32* exchange,
                             float (*sums)[EACH_COLUMNS]) {
  UNROLL for (i32 k = 0; k < TILE_DEPTH; ++k) {
    float x[EACH_ROWS], y[EACH_COLUMNS];
    UNROLL for (i32 i = 0; i < EACH_ROWS; i += 4) {
      load_four(a + IN_TILE(TILE_ROWS, k, row_of(i / 4)), x + i);
    }
    UNROLL for (i32 j = 0; j < EACH_COLUMNS; j += 4) {
      load_four(b + IN_TILE(TILE_COLUMNS, k, column_of(j / 4)), y + j);
    }
#if FACTORS == 2
    UNROLL for (i32 i = 0; i < EACH_ROWS; ++i) x[i] = in_bfloat16(x[i]);
    UNROLL for (i32 j = 0; j < EACH_COLUMNS; ++j) y[j] = in_bfloat16(y[j]);
#endif
    UNROLL for (i32 i = 0; i < EACH_ROWS; ++i) {
      UNROLL for (i32 j = 0; j < EACH_COLUMNS; ++j) sums[i][j] = fma(x[i], y[j], sums[i][j]);
    }
  }
}

#else

// A warp takes 8 EACH_ROWS × 32 sums, by mma.sync of 16 × 8. The instruction does not care which
// rows, columns and depths it is given, so they are chosen to make every load a float4. With
// g = lane / 4 and t = lane % 4, of each 32 × 32:
//   rows g and g + 8 of its i-th fragment of A    are the rows 4 g + 2 i and 4 g + 2 i + 1,
//   column c of its j-th fragment of B            is the column 4 c + j,
//   the depths that a lane holds                  are t, t + 4, t + 8 and t + 12.
#include "mma.cl"

#define WARP_ROW (THREAD_X / 32 / (TILE_COLUMNS / 32) * 8 * EACH_ROWS)
#define WARP_COLUMN (THREAD_X / 32 % (TILE_COLUMNS / 32) * 32)

FUNCTION i32 row_of(i32 square) {
  return WARP_ROW + 32 * square + 4 * GROUP;
}
FUNCTION i32 column_of(i32 square) {
  return WARP_COLUMN + 8 * IN_GROUP + 4 * square;
}

// The r-th register of a row or a column, from `x[depth / 4][i]`.
#if FACTORS == 1
#define MMA_DEPTH 8
#define REGISTER(x, r, i) in_tf32(x[r][i])
#else
#define MMA_DEPTH 16
#define REGISTER(x, r, i) bfloat16_pair(x[2 * (r)][i], x[2 * (r) + 1][i])
#endif

FUNCTION void multiply_tiles(LOCAL const float* a, LOCAL const float* b, LOCAL u32* exchange,
                             float (*sums)[EACH_COLUMNS]) {
  UNROLL_MMA for (i32 k = 0; k < TILE_DEPTH; k += MMA_DEPTH) {
    float x[MMA_DEPTH / 4][EACH_ROWS], y[MMA_DEPTH / 4][4];
    UNROLL for (i32 q = 0; q < MMA_DEPTH / 4; ++q) {
      const i32 depth = k + 4 * q + IN_GROUP;
      UNROLL for (i32 i = 0; i < EACH_ROWS; i += 4) {
        load_four(a + IN_TILE(TILE_ROWS, depth, row_of(i / 4)), x[q] + i);
      }
      load_four(b + IN_TILE(TILE_COLUMNS, depth, WARP_COLUMN + 4 * GROUP), y[q]);
    }
    UNROLL_MMA for (i32 n = 0; n < EACH_ROWS * 2; ++n) {
      const i32 i = n / 4 * 2, j = n % 4;
      const u32 of_a[4] = {REGISTER(x, 0, i), REGISTER(x, 0, i + 1), REGISTER(x, 1, i),
                           REGISTER(x, 1, i + 1)};
      const u32 of_b[2] = {REGISTER(y, 0, j), REGISTER(y, 1, j)};
      float c[4] = {sums[i][j], sums[i][j + 4], sums[i + 1][j], sums[i + 1][j + 4]};
      mma(of_a, of_b, exchange, c);
      sums[i][j] = c[0], sums[i][j + 4] = c[1], sums[i + 1][j] = c[2], sums[i + 1][j + 4] = c[3];
    }
  }
}

#endif
