// The two products of attention, between rows that stay in registers and a tile of TILE rows and
// SLICE columns in shared memory. LANES threads share OWN_ROWS rows. Each has every LANES-th run of
// four, both of the factors and of the sums, so one product's sums are the next one's factors.

#define LANES (USES_MMA ? 4 : 1)
#define OWN_ROWS (USES_MMA ? 2 : 1)
#define OF_SLICE (SLICE / LANES)
#define OF_TILE (TILE / LANES)

// The column of a thread's j-th number.
FUNCTION i32 own_column(i32 j) {
  return (j / 4 * LANES + THREAD_X % LANES) * 4 + j % 4;
}

FUNCTION void read_run(LOCAL const float* from, float* to) {
  const float4 all = *(LOCAL const float4*)from;
  to[0] = all.x, to[1] = all.y, to[2] = all.z, to[3] = all.w;
}

#if !USES_MMA

#define EXCHANGE_SIZE 1
#define TILE_STRIDE SLICE
#define IN_ROWS(row, column) ((row) * TILE_STRIDE + (column))

FUNCTION i32 own_row(i32 r) {
  return THREAD_X;
}

// sums[i] += own · tile[i]
FUNCTION void dot_rows(float (*own)[OF_SLICE], LOCAL const float* tile, LOCAL u32* exchange,
                       float (*sums)[OF_TILE]) {
  UNROLL for (i32 k = 0; k < SLICE; k += 4) {
    UNROLL for (i32 i = 0; i < TILE; ++i) {
      float y[4];
      read_run(tile + IN_ROWS(i, k), y);
      UNROLL for (i32 e = 0; e < 4; ++e) sums[0][i] = fma(own[0][k + e], y[e], sums[0][i]);
    }
  }
}

// sums += Σ weights[i] tile[i]
FUNCTION void add_weighted_rows(float (*weights)[OF_TILE], LOCAL const float* tile,
                                LOCAL u32* exchange, float (*sums)[OF_SLICE]) {
  UNROLL for (i32 i = 0; i < TILE; ++i) {
    UNROLL for (i32 k = 0; k < SLICE; k += 4) {
      float y[4];
      read_run(tile + IN_ROWS(i, k), y);
      UNROLL for (i32 e = 0; e < 4; ++e) sums[0][k + e] = fma(weights[0][i], y[e], sums[0][k + e]);
    }
  }
}

#else

#include "mma.cl"

// The exchange of groups of eight keeps a warp's loads in different banks, in both products.
#define TILE_STRIDE ((SLICE + 31) / 32 * 32)
#define IN_ROWS(row, column) \
  ((row) * TILE_STRIDE + ((column) ^ (((row) & 12) * 2) ^ (((row) & 2) * 8)))

FUNCTION i32 own_row(i32 r) {
  return THREAD_X / 32 * 16 + GROUP + 8 * r;
}

// A warp's product of 16 × 16 × 16. With g = lane / 4 and t = lane % 4, a lane has the depths from
// 4 t on of the rows g and g + 8 of A, and in `y[j]` of the column 2 g + j of B. It gets the sums
// of the same rows, in the columns from 4 t on.
FUNCTION void multiply_squares(const float* upper, const float* lower, float (*y)[4],
                               LOCAL u32* exchange, float* upper_sums, float* lower_sums) {
  UNROLL_MMA for (i32 n = 0; n < (FACTORS == 1 ? 4 : 2); ++n) {
    const i32 j = n % 2, k = n / 2 * 2;
#if FACTORS == 1
#define OWN_REGISTER(x, r) in_tf32((x)[k + (r)])
#else
#define OWN_REGISTER(x, r) bfloat16_pair((x)[k + 2 * (r)], (x)[k + 2 * (r) + 1])
#endif
    const u32 a[4] = {OWN_REGISTER(upper, 0), OWN_REGISTER(lower, 0), OWN_REGISTER(upper, 1),
                      OWN_REGISTER(lower, 1)};
    const u32 b[2] = {OWN_REGISTER(y[j], 0), OWN_REGISTER(y[j], 1)};
    float c[4] = {upper_sums[j], upper_sums[j + 2], lower_sums[j], lower_sums[j + 2]};
    mma(a, b, exchange, c);
    upper_sums[j] = c[0], upper_sums[j + 2] = c[1], lower_sums[j] = c[2], lower_sums[j + 2] = c[3];
  }
}

FUNCTION void dot_rows(float (*own)[OF_SLICE], LOCAL const float* tile, LOCAL u32* exchange,
                       float (*sums)[OF_TILE]) {
  UNROLL_MMA for (i32 n = 0; n < SLICE / 16 * (TILE / 16); ++n) {
    const i32 k = n / (TILE / 16) * 4, i = n % (TILE / 16) * 4;
    float y[2][4];
    UNROLL for (i32 j = 0; j < 2; ++j) {
      read_run(tile + IN_ROWS(4 * i + 2 * GROUP + j, own_column(k)), y[j]);
    }
    multiply_squares(own[0] + k, own[1] + k, y, exchange, sums[0] + i, sums[1] + i);
  }
}

FUNCTION void add_weighted_rows(float (*weights)[OF_TILE], LOCAL const float* tile,
                                LOCAL u32* exchange, float (*sums)[OF_SLICE]) {
  UNROLL_MMA for (i32 n = 0; n < SLICE / 16 * (TILE / 16); ++n) {
    const i32 i = n / (SLICE / 16) * 4, k = n % (SLICE / 16) * 4;
    float y[2][4];
    UNROLL for (i32 e = 0; e < 4; ++e) {
      const float2 pair =
          *(LOCAL const float2*)(tile + IN_ROWS(own_column(i + e), 4 * k + 2 * GROUP));
      y[0][e] = pair.x, y[1][e] = pair.y;
    }
    multiply_squares(weights[0] + i, weights[1] + i, y, exchange, sums[0] + k, sums[1] + k);
  }
}

#endif
