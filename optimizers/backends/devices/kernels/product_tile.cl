// The innermost product: of a tile of A and one of B in shared memory, into each thread's
// EACH_ROWS × EACH_COLUMNS sums. Their rows are `row_of`, and their columns are runs of four, which
// begin at `column_of`. FACTORS: 0 float32, 1 TF32, 2 bfloat16.
#include "bfloat16.cl"

// A tile holds factors that are already rounded, PACKED depths in each word.
#define PACKED (USES_MMA && FACTORS == 2 ? 2 : 1)
#define TILE_WORDS (TILE_DEPTH / PACKED)

// Where a tile holds the k-th word of its i-th row or column. The two paddings keep the threads of
// a warp in different banks, both when they store and when they load.
#define TILE_STRIDE(side) ((side) + 8)
#define IN_TILE(side, k, i) ((k) * TILE_STRIDE(side) + (k) / 4 * 8 + (i))
#define TILE_SIZE(side) IN_TILE(side, TILE_WORDS, 0)

// The sum of the factors in a word.
FUNCTION float sum_in(float word) {
  return PACKED == 1 ? word : float_of(bits_of(word) << 16) + float_of(bits_of(word) & ~0xffffu);
}

#if !USES_MMA

#define EXCHANGE_SIZE 1
#define ACROSS (TILE_COLUMNS / EACH_COLUMNS)

FUNCTION float word_of(float first, float last) {
  return FACTORS == 2 ? in_bfloat16(first) : first;
}

FUNCTION i32 row_of(i32 i) {
  return (i / 4 * (TILE_ROWS / EACH_ROWS) + THREAD_X / ACROSS) * 4 + i % 4;
}
FUNCTION i32 column_of(i32 run) {
  return (run * ACROSS + THREAD_X % ACROSS) * 4;
}

FUNCTION void load_four(LOCAL const float* from, float* to) {
  const float4 all = *(LOCAL const float4*)from;
  to[0] = all.x, to[1] = all.y, to[2] = all.z, to[3] = all.w;
}

FUNCTION void multiply_tiles(LOCAL const float* a, LOCAL const float* b, LOCAL u32* exchange,
                             float (*sums)[EACH_COLUMNS]) {
  UNROLL for (i32 k = 0; k < TILE_DEPTH; ++k) {
    float x[EACH_ROWS], y[EACH_COLUMNS];
    UNROLL for (i32 i = 0; i < EACH_ROWS; i += 4) {
      load_four(a + IN_TILE(TILE_ROWS, k, row_of(i)), x + i);
    }
    UNROLL for (i32 j = 0; j < EACH_COLUMNS; j += 4) {
      load_four(b + IN_TILE(TILE_COLUMNS, k, column_of(j / 4)), y + j);
    }
    UNROLL for (i32 i = 0; i < EACH_ROWS; ++i) {
      UNROLL for (i32 j = 0; j < EACH_COLUMNS; ++j) sums[i][j] = fma(x[i], y[j], sums[i][j]);
    }
  }
}

#else

// A warp takes 8 EACH_ROWS × 4 EACH_COLUMNS sums, by mma.sync of 16 × 8. The instruction does not
// care which rows and columns it is given, so they are chosen to make every load a float2, and to
// let four lanes store 16 neighbours. With g = lane / 4, of each 16 × 16:
//   rows g and g + 8 of the fragment of A    are the rows 2 g and 2 g + 1,
//   column c of the j-th fragment of B       is the column 2 c + j.
#include "mma.cl"

#define WARPS_ACROSS (TILE_COLUMNS / (4 * EACH_COLUMNS))
#define WARP_ROW (THREAD_X / 32 / WARPS_ACROSS * 8 * EACH_ROWS)
#define WARP_COLUMN (THREAD_X / 32 % WARPS_ACROSS * 4 * EACH_COLUMNS)

FUNCTION float word_of(float first, float last) {
  return float_of(FACTORS == 1 ? in_tf32(first) : bfloat16_pair(first, last));
}

FUNCTION i32 row_of(i32 i) {
  return WARP_ROW + i / 2 * 16 + 2 * GROUP + i % 2;
}
FUNCTION i32 column_of(i32 run) {
  return WARP_COLUMN + 16 * run + 4 * IN_GROUP;
}

FUNCTION void load_two(LOCAL const float* from, u32* to) {
  const float2 both = *(LOCAL const float2*)from;
  to[0] = bits_of(both.x), to[1] = bits_of(both.y);
}

FUNCTION void multiply_tiles(LOCAL const float* a, LOCAL const float* b, LOCAL u32* exchange,
                             float (*sums)[EACH_COLUMNS]) {
  a += IN_GROUP * TILE_STRIDE(TILE_ROWS) + WARP_ROW + 2 * GROUP;
  b += IN_GROUP * TILE_STRIDE(TILE_COLUMNS) + WARP_COLUMN + 2 * GROUP;
  UNROLL_MMA for (i32 k = 0; k < TILE_WORDS; k += 8) {
    u32 x[EACH_ROWS / 2][4], y[2][EACH_COLUMNS / 2];
    UNROLL for (i32 q = 0; q < 2; ++q) {
      UNROLL for (i32 i = 0; i < EACH_ROWS / 2; ++i) {
        load_two(a + IN_TILE(TILE_ROWS, k + 4 * q, 16 * i), x[i] + 2 * q);
      }
      UNROLL for (i32 j = 0; j < EACH_COLUMNS / 4; ++j) {
        load_two(b + IN_TILE(TILE_COLUMNS, k + 4 * q, 16 * j), y[q] + 2 * j);
      }
    }
    UNROLL_MMA for (i32 n = 0; n < EACH_ROWS * EACH_COLUMNS / 4; ++n) {
      const i32 i = n / (EACH_COLUMNS / 2), j = n % (EACH_COLUMNS / 2);
      const u32 of_b[2] = {y[0][j], y[1][j]};
      float* upper = sums[2 * i] + j / 2 * 4 + j % 2;
      float* lower = sums[2 * i + 1] + j / 2 * 4 + j % 2;
      float c[4] = {upper[0], upper[2], lower[0], lower[2]};
      mma(x[i], of_b, exchange, c);
      upper[0] = c[0], upper[2] = c[1], lower[0] = c[2], lower[2] = c[3];
    }
  }
}

#endif
