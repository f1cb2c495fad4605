// Layers without parameters that take pictures of HEIGHT × WIDTH × CHANNELS. A thread writes a run.
#include "epilogue.cl"

#define PIXELS (HEIGHT * WIDTH)

#define BEGIN_WRITING(pixels)                                             \
  BEGIN_PASS;                                                             \
  const u32 at = (BLOCK_X * THREADS_X + THREAD_X) * RUN;                  \
  const u32 pixel = at / CHANNELS, channel = at % CHANNELS;               \
  const u32 example = pixel / (pixels), in_example = pixel % (pixels);    \
  if (example >= examples) return;                                        \
  const epilogue end = EPILOGUE;                                          \
  GLOBAL const float* source = PLACE(float, from);                        \
  float x[4] = {0.0f, 0.0f, 0.0f, 0.0f}

#define END_WRITING            \
  apply_epilogue(&end, at, x); \
  store_run(x, RUN, RUN == 4, end.to + at)

// A word of `choices` says which pixel of their square the numbers of a run came from: in a byte
// for each, or in all its bits if there is only one.
#define OUT_HEIGHT (HEIGHT / SIDE)
#define OUT_WIDTH (WIDTH / SIDE)

#ifdef ENTRY_max_pool
// Among equal numbers the first is chosen.
KERNEL(max_pool, u64 table, u64 from, u64 choices, EPILOGUE_PARAMETERS) {
  BEGIN_WRITING(OUT_HEIGHT * OUT_WIDTH);
  const u32 top = in_example / OUT_WIDTH * SIDE, left = in_example % OUT_WIDTH * SIDE;
  source += ((example * HEIGHT + top) * WIDTH + left) * CHANNELS + channel;
  u32 chosen[4] = {0, 0, 0, 0};
  load_run(source, RUN, RUN == 4, x);
  for (u32 n = 1; n < SIDE * SIDE; ++n) {
    float next[4];
    load_run(source + (n / SIDE * WIDTH + n % SIDE) * CHANNELS, RUN, RUN == 4, next);
    UNROLL for (i32 i = 0; i < RUN; ++i) {
      const bool is_larger = (next[i] > x[i]) | (next[i] != next[i]);
      x[i] = is_larger ? next[i] : x[i];
      chosen[i] = is_larger ? n : chosen[i];
    }
  }
  const u32 word = chosen[0] | chosen[1] << 8 | chosen[2] << 16 | chosen[3] << 24;
  if (CHOOSES) PLACE(u32, choices)[at / RUN] = word;
  END_WRITING;
}
#endif

#ifdef ENTRY_max_pool_back
KERNEL(max_pool_back, u64 table, u64 from, u64 choices, EPILOGUE_PARAMETERS) {
  BEGIN_WRITING(PIXELS);
  const u32 line = in_example / WIDTH, column = in_example % WIDTH;
  if (line < OUT_HEIGHT * SIDE && column < OUT_WIDTH * SIDE) {
    const u32 square = (example * OUT_HEIGHT + line / SIDE) * OUT_WIDTH + column / SIDE;
    const u32 first = square * CHANNELS + channel, own = line % SIDE * SIDE + column % SIDE;
    const u32 word = PLACE(u32, choices)[first / RUN];
    load_run(source + first, RUN, RUN == 4, x);
    UNROLL for (i32 i = 0; i < RUN; ++i) {
      x[i] = (RUN == 1 ? word : word >> (8 * i) & 255) == own ? x[i] : 0.0f;
    }
  }
  END_WRITING;
}
#endif

#ifdef ENTRY_mean_pool
KERNEL(mean_pool, u64 table, u64 from, EPILOGUE_PARAMETERS) {
  BEGIN_WRITING(1);
  source += example * (PIXELS * CHANNELS) + channel;
  for (u32 p = 0; p < PIXELS; ++p) {
    float next[4];
    load_run(source + p * CHANNELS, RUN, RUN == 4, next);
    UNROLL for (i32 i = 0; i < RUN; ++i) x[i] += next[i];
  }
  UNROLL for (i32 i = 0; i < RUN; ++i) x[i] /= (float)PIXELS;
  END_WRITING;
}
#endif

#ifdef ENTRY_mean_pool_back
KERNEL(mean_pool_back, u64 table, u64 from, EPILOGUE_PARAMETERS) {
  BEGIN_WRITING(PIXELS);
  load_run(source + example * CHANNELS + channel, RUN, RUN == 4, x);
  UNROLL for (i32 i = 0; i < RUN; ++i) x[i] *= 1.0f / (float)PIXELS;
  END_WRITING;
}
#endif

#ifdef ENTRY_interleave_planes
KERNEL(interleave_planes, u64 table, u64 from, EPILOGUE_PARAMETERS) {
  BEGIN_WRITING(PIXELS);
  UNROLL for (i32 i = 0; i < RUN; ++i) {
    x[i] = source[(example * CHANNELS + channel + i) * PIXELS + in_example];
  }
  END_WRITING;
}
#endif
