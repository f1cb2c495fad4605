// LANES threads share a row of WIDTH numbers, and keep it in their registers. An example has PLACES
// rows. ALIGNED: the parameters begin at multiples of four.
#include "padded_runs.cl"
#include "warp_sums.cl"

#define GROUPS (THREADS_X / LANES)
#define OWN (4 * ((WIDTH + 4 * LANES - 1) / (4 * LANES)))
#define FOR_OWN UNROLL for (i32 j = 0; j < OWN; ++j)

FUNCTION i32 own_column(i32 j) {
  return (j / 4 * LANES + THREAD_X % LANES) * 4 + j % 4;
}

// Zeros stand for what does not exist.
FUNCTION void load_row(GLOBAL const float* from, u32 row, bool exists, bool is_aligned, float* to) {
  UNROLL for (i32 j = 0; j < OWN; j += 4) {
    const i32 count = exists ? WIDTH - own_column(j) : 0;
    load_run_or_zeros(from, row * WIDTH + own_column(j), count,
                      is_aligned && WIDTH % 4 == 0, to + j);
  }
}

FUNCTION void store_row(const float* from, u32 row, bool exists, GLOBAL float* to) {
  UNROLL for (i32 j = 0; j < OWN; j += 4) {
    const i32 count = exists ? WIDTH - own_column(j) : 0;
    if (count > 0) store_run(from + j, count, WIDTH % 4 == 0, to + row * WIDTH + own_column(j));
  }
}

FUNCTION float mean_of_row(float own, LOCAL float* room) {
  return sum_in_warp(own, LANES, room) / (float)WIDTH;
}

// Gives a row mean 0 and deviation 1, and returns what it was multiplied by.
FUNCTION float standardise(float* x, LOCAL float* room) {
  float sum = 0.0f, squares = 0.0f;
  FOR_OWN sum += x[j];
  const float mean = mean_of_row(sum, room);
  FOR_OWN {
    x[j] = own_column(j) < WIDTH ? x[j] - mean : 0.0f;
    squares = fma(x[j], x[j], squares);
  }
  const float factor = 1.0f / sqrt(mean_of_row(squares, room) + 1e-5f);
  FOR_OWN x[j] *= factor;
  return factor;
}

#ifdef ENTRY_normalise_rows
KERNEL(normalise_rows, u64 table, u64 inputs, u64 scale, u64 shift, u64 outputs) {
  SHARED float room[THREADS_X];
  BEGIN_PASS;
  const u32 rows = examples * PLACES, row = BLOCK_X * GROUPS + THREAD_X / LANES;
  if (BLOCK_X * GROUPS >= rows) return;
  float x[OWN], scales[OWN], shifts[OWN];
  load_row(PLACE(float, inputs), row, row < rows, true, x);
  standardise(x, room);
  load_row(PLACE(float, scale), 0, true, ALIGNED, scales);
  load_row(PLACE(float, shift), 0, true, ALIGNED, shifts);
  FOR_OWN x[j] = fma(x[j], scales[j], shifts[j]);
  store_row(x, row, row < rows, PLACE(float, outputs));
  END_PASS;
}
#endif

#ifdef ENTRY_normalise_rows_back
#include "epilogue.cl"

FUNCTION void add_groups(const float* own, LOCAL float* columns, GLOBAL float* to) {
  UNROLL for (i32 j = 0; j < OWN; j += 4) {
    *(LOCAL float4*)(columns + THREAD_X / LANES * LANES * OWN + own_column(j)) =
        FLOAT4(own[j], own[j + 1], own[j + 2], own[j + 3]);
  }
  BARRIER;
  for (i32 column = THREAD_X; column < WIDTH; column += THREADS_X) {
    float sum = 0.0f;
    for (i32 group = 0; group < GROUPS; ++group) sum += columns[group * LANES * OWN + column];
    to[column] = sum;
  }
  BARRIER;
}

// A block takes TURNS × GROUPS rows. With LEARNS it writes their share of the gradients of the
// scale and the shift to `parts`. With PASSES it writes the inputs' deltas: for the standardised
// row z, and e = delta × scale, factor × (e - mean(e) - z mean(e z)).
KERNEL(normalise_rows_back, u64 table, u64 inputs, u64 scale, u64 deltas, u64 parts,
       EPILOGUE_PARAMETERS) {
  SHARED float room[THREADS_X];
  SHARED float columns[THREADS_X * OWN];
  BEGIN_PASS;
  const u32 rows = examples * PLACES, first = BLOCK_X * TURNS * GROUPS;
  if (first >= rows) return;
  float by_scale[OWN], by_shift[OWN];
  FOR_OWN by_scale[j] = by_shift[j] = 0.0f;
  _Pragma("unroll 1") for (u32 turn = 0; turn < TURNS; ++turn) {
    const u32 row = first + turn * GROUPS + THREAD_X / LANES;
    float z[OWN], e[OWN], scales[OWN], sum = 0.0f, product = 0.0f;
    load_row(PLACE(float, inputs), row, row < rows, true, z);
    load_row(PLACE(float, deltas), row, row < rows, true, e);
    const float factor = standardise(z, room);
    load_row(PLACE(float, scale), 0, true, ALIGNED, scales);
    FOR_OWN {
      by_scale[j] = fma(e[j], z[j], by_scale[j]);
      by_shift[j] += e[j];
      e[j] *= scales[j];
      sum += e[j];
      product = fma(e[j], z[j], product);
    }
#if PASSES
    sum = mean_of_row(sum, room);
    product = mean_of_row(product, room);
    FOR_OWN e[j] = factor * fma(-z[j], product, e[j] - sum);
    const epilogue end = EPILOGUE;
    UNROLL for (i32 j = 0; j < OWN; j += RUN) {
      // What does not exist reads the first numbers, and is dropped.
      const bool exists = row < rows && own_column(j) < WIDTH;
      apply_epilogue(&end, exists ? row * WIDTH + own_column(j) : 0, e + j);
    }
    store_row(e, row, row < rows, end.to);
#endif
  }
#if LEARNS
  add_groups(by_scale, columns, PLACE(float, parts) + 2 * BLOCK_X * WIDTH);
  add_groups(by_shift, columns, PLACE(float, parts) + (2 * BLOCK_X + 1) * WIDTH);
#endif
  END_PASS;
}
#endif
