// The kernels of the rules that sum the values of a column in double.
#include "rule_terms.cl"

// Mixtures that one thread sums.
#define MIXTURES 8

// Each `MIXTURES` rows of `out` have the terms starts[tile] … starts[tile + 1] - 1: a stored row, a
// coefficient for each mixture, and whether a group of rows ends there. The tiles of the same
// columns run side by side, so that they share the cache.
KERNEL(mix_rows, u64 size, u64 rows, u64 coefficients, u64 ends, u64 starts, u64 scales, u64 count,
       u64 stride, u64 out) {
  const u32 tiles = ((u32)count + MIXTURES - 1) / MIXTURES, tile = (u32)BLOCK_X % tiles;
  const u64 k = (u64)((u32)BLOCK_X / tiles) * THREADS_X + THREAD_X;
  if (k >= size) return;
  double sum[MIXTURES], group[MIXTURES];
  UNROLL for (u32 i = 0; i < MIXTURES; ++i) sum[i] = group[i] = 0.0;
  const u64 last = AT(const u64, starts)[tile + 1];
  for (u64 t = AT(const u64, starts)[tile]; t < last; ++t) {
    const double x = (double)ROW(t)[k];
    UNROLL for (u32 i = 0; i < MIXTURES; ++i) {
      const double c = AT(const double, coefficients)[t * MIXTURES + i];
      // The product of two floats is exact, so fusing it changes no bit.
      group[i] = c != 0.0 ? fma(c, x, group[i]) : group[i];
    }
    if (AT(const u8, ends)[t] != 0) {
      UNROLL for (u32 i = 0; i < MIXTURES; ++i) {
        sum[i] += group[i];
        group[i] = 0.0;
      }
    }
  }
  UNROLL for (u32 i = 0; i < MIXTURES; ++i) {
    const u32 row = tile * MIXTURES + i;
    if (row < (u32)count) {
      double mixed = sum[i] * (double)AT(const float, scales)[row];
      CLAMP(mixed, (double)FLOAT_MOST)
      AT(float, out)[row * stride + k] = (float)mixed;
    }
  }
}

KERNEL(scaled_changes, u64 size, u64 rows, u64 count, u64 factors, u64 origin, u64 stride,
       u64 out) {
  const u64 k = COLUMN;
  if (k >= size) return;
  const double from = (double)OR_ZERO(origin, k);
  for (u32 first = 0; first < (u32)count; first += AHEAD) {
    float x[AHEAD];
    UNROLL for (u32 a = 0; a < AHEAD; ++a) x[a] = first + a < (u32)count ? ROW(first + a)[k] : 0.0f;
    UNROLL for (u32 a = 0; a < AHEAD; ++a) {
      const u32 i = first + a;
      if (i < (u32)count) {
        const double factor = AT(const double, factors)[i];
        AT(float, out)[i * stride + k] = (float)(((double)x[a] - from) * factor);
      }
    }
  }
}

KERNEL(add_changes, u64 size, u64 rows, u64 count, u64 factors, u64 origin, u64 base, u64 out) {
  const u64 k = COLUMN;
  if (k >= size) return;
  GLOBAL const double* factor = AT(const double, factors);
  const double from = (double)OR_ZERO(origin, k), most = (double)FLOAT_MOST;
  double change = 0.0;
  u32 i = 0;
  for (; i + AHEAD <= (u32)count; i += AHEAD) {
    float x[AHEAD];
    UNROLL for (u32 a = 0; a < AHEAD; ++a) x[a] = ROW(i + a)[k];
    UNROLL for (u32 a = 0; a < AHEAD; ++a) change += factor[i + a] * ((double)x[a] - from);
  }
  for (; i < (u32)count; ++i) change += factor[i] * ((double)ROW(i)[k] - from);
  const double next = (double)OR_ZERO(base, k) + change;
  AT(float, out)[k] = (float)(next < -most ? -most : most < next ? most : next);
}

KERNEL(marked_mean, u64 size, u64 rows, u64 count, u64 weights, u64 unmarked, u64 out) {
  const u64 k = COLUMN;
  if (k >= size) return;
  double sum = 0.0, total = 0.0;
  for (u32 first = 0; first < (u32)count; first += AHEAD) {
    float x[AHEAD];  // zero has no mark
    UNROLL for (u32 a = 0; a < AHEAD; ++a) x[a] = first + a < (u32)count ? ROW(first + a)[k] : 0.0f;
    UNROLL for (u32 a = 0; a < AHEAD; ++a) {
      if (has_change_mark(x[a])) {
        const double weight = AT(const double, weights)[first + a];
        sum += weight * (double)x[a];
        total += weight;
      }
    }
  }
  const float mean = total > 0.0 ? (float)(sum / total) : AT(const float, unmarked)[k];
  AT(float, out)[k] = with_change_mark(mean, total > 0.0);
}
