// What follows the gradient of a step. A block takes one piece of the parameters, which three
// numbers in `pieces` describe: its first, its size, and whether it is observed.
#include "block_sums.cl"
#include "update_rule.cl"

#define FOR_EACH_RUN                                              \
  GLOBAL const u32* piece = PLACE(u32, pieces) + 3 * BLOCK_X;     \
  const u32 first = piece[0], end = first + piece[1];             \
  const bool is_observed = piece[2] != 0;                         \
  for (u32 at = first + 4 * THREAD_X; at < end; at += 4 * THREADS_X)

#define LOAD_GRADIENT                                  \
  const i32 count = (i32)(end - at);                   \
  const bool is_whole = first % 4 == 0 && count >= 4;  \
  float g[4];                                          \
  load_run(PLACE(float, gradient) + at, count, is_whole, g)

#ifdef ENTRY_accumulate
KERNEL(accumulate, u64 table, u64 pieces, u64 gradient, u64 sum) {
  BEGIN_PASS;
  FOR_EACH_RUN {
    LOAD_GRADIENT;
    float all[4] = {0.0f, 0.0f, 0.0f, 0.0f};
    if (!node->begins_step) load_run(PLACE(float, sum) + at, count, is_whole, all);
    UNROLL for (i32 i = 0; i < 4; ++i) all[i] += node->share * g[i];
    store_run(all, count, is_whole, PLACE(float, sum) + at);
  }
}
#endif

// The length of a gradient comes from two sums of squares, so that it overflows no sooner than on
// the processor: of the numbers themselves, and of the numbers times this.
#define SHRINK 8.470329472543003e-22f  // 2^-70

#ifdef ENTRY_add_squares
KERNEL(add_squares, u64 table, u64 pieces, u64 gradient, u64 squares) {
  SHARED float room[THREADS_X];
  BEGIN_PASS;
  const update_entry u = node->update;
  float plain = 0.0f, small = 0.0f;
  FOR_EACH_RUN {
    LOAD_GRADIENT;
    float w[4] = {0.0f, 0.0f, 0.0f, 0.0f};
    if (u.pull != 0.0f) load_run(AT(float, node->bases[PARAMETERS_SPACE]) + at, count, is_whole, w);
    add_correction(MEMORY, &u, at, count, is_whole, g, w);
    UNROLL for (i32 i = 0; i < 4; ++i) {
      const float x = is_observed ? 0.0f : g[i];
      plain = fma(x, x, plain);
      small = fma(x * SHRINK, x * SHRINK, small);
    }
  }
  plain = sum_of_lanes(plain, THREADS_X, room);
  small = sum_of_lanes(small, THREADS_X, room);
  if (THREAD_X == 0) {
    PLACE(float, squares)[2 * BLOCK_X] = plain;
    PLACE(float, squares)[2 * BLOCK_X + 1] = small;
  }
  END_PASS;
}
#endif

#ifdef ENTRY_clip_factor
KERNEL(clip_factor, u64 table, u64 squares, u64 count, u64 factor) {
  SHARED float room[THREADS_X];
  BEGIN_PASS;
  float plain = 0.0f, small = 0.0f;
  for (u32 i = THREAD_X; i < (u32)count; i += THREADS_X) {
    plain += PLACE(float, squares)[2 * i];
    small += PLACE(float, squares)[2 * i + 1];
  }
  plain = sum_of_lanes(plain, THREADS_X, room);
  small = sum_of_lanes(small, THREADS_X, room);
  const float clip = node->update.clip;
  const float found = isfinite(plain) ? clip / sqrt(plain) : clip / sqrt(small) * SHRINK;
  if (THREAD_X == 0) *PLACE(float, factor) = found >= 1.0f ? 1.0f : found;
  END_PASS;
}
#endif

#ifdef ENTRY_update
// An observed parameter goes a tenth of the way to what the batch has shown.
KERNEL(update, u64 table, u64 pieces, u64 gradient, u64 factor) {
  BEGIN_PASS;
  const update_entry u = node->update;
  const float scale = CLIPS ? *PLACE(float, factor) : 1.0f;
  GLOBAL const float* parameters = AT(float, node->bases[PARAMETERS_SPACE]);
  FOR_EACH_RUN {
    LOAD_GRADIENT;
    float w[4], followed[4];
    load_run(parameters + at, count, is_whole, w);
    UNROLL for (i32 i = 0; i < 4; ++i) followed[i] = w[i] - 0.1f * g[i];
    add_correction(MEMORY, &u, at, count, is_whole, g, w);
    UNROLL for (i32 i = 0; i < 4; ++i) g[i] = is_observed ? 0.0f : g[i] * scale;
    take_step(MEMORY, &u, at, count, is_whole, g, w);
    UNROLL for (i32 i = 0; i < 4; ++i) w[i] = is_observed ? followed[i] : w[i];
    store_parameters(MEMORY, &u, at, count, is_whole, w);
  }
}
#endif
