// Group norm, and with JOINS batch norm: all examples are one picture, and each channel is a group.
// With OBSERVED, the mean and the variance are parameters.
//
// A block takes SLAB channels, which are whole groups, of one picture. A thread takes a run of them
// in TURNS pixels at a time. With HELD these are all its pixels, so it reads them only once.
// `statistics` has each picture's means, and then its factors: one over the deviation.
#include "pass.cl"

#define EPSILON 1e-5f

#ifndef ENTRY_picture_norm_gradient
#include "epilogue.cl"

#define LANES (SLAB / RUN)
#define LINES (THREADS_X / LANES)  // Pixels that the threads take side by side.
#define PARTS (LINES < 8 ? 1 : 8)

#define BEGIN_PICTURE                                                                  \
  BEGIN_PASS;                                                                          \
  const u32 picture = BLOCK_X / (CHANNELS / SLAB);                                     \
  if (picture >= examples) return;                                                     \
  const u32 pixels = PIXELS * (JOINS ? examples : 1), line = THREAD_X / LANES;         \
  const u32 in_slab = THREAD_X % LANES * RUN;                                          \
  const u32 first_channel = BLOCK_X % (CHANNELS / SLAB) * SLAB;                        \
  const u32 channel = first_channel + in_slab;                                         \
  const u32 origin = picture * (PIXELS * CHANNELS) + channel;                          \
  const u32 own_pixels = line < LINES ? pixels : 0;                                    \
  const u32 chunks = HELD ? 1 : (pixels + TURNS * LINES - 1) / (TURNS * LINES);        \
  const float numbers = (float)pixels * (float)GROUP_SIZE;                             \
  const epilogue end = EPILOGUE;                                                       \
  GLOBAL float* known = PLACE(float, statistics) + picture * 2 * CHANNELS + channel

#define FOR_EACH_CHUNK for (u32 chunk = 0; chunk < chunks; ++chunk)
#define FOR_EACH_TURN UNROLL for (u32 t = 0; t < TURNS; ++t)
#define FOR_EACH_CHANNEL UNROLL for (u32 i = 0; i < RUN; ++i)
#define PIXEL ((chunk * TURNS + t) * LINES + line)
#define EXISTS (PIXEL < own_pixels)
#define INDEX (origin + PIXEL * CHANNELS)

// A pixel that does not exist is zeros.
#define LOAD_CHUNK(source, x) \
  FOR_EACH_TURN load_run(source + INDEX, EXISTS ? RUN : 0, RUN == 4 && EXISTS, x[t])

#define STORE_CHUNK(x)                                           \
  FOR_EACH_TURN if (EXISTS) apply_epilogue(&end, INDEX, x[t]);   \
  FOR_EACH_TURN if (EXISTS) store_run(x[t], RUN, RUN == 4, end.to + INDEX)

// Adds up each channel of the slab over the block's threads. `room` has RUN numbers for each.
FUNCTION void sum_channels(const float* own, LOCAL float* room, LOCAL float* totals) {
  FOR_EACH_CHANNEL room[THREAD_X * RUN + i] = own[i];
  BARRIER;
  for (u32 at = THREAD_X; at < PARTS * SLAB; at += THREADS_X) {
    float sum = room[at];
    for (u32 n = 1; n < (LINES + PARTS - 1) / PARTS; ++n) {
      const u32 next = at + n * PARTS * SLAB;
      if (next < LINES * SLAB) sum += room[next];
    }
    room[at] = sum;
  }
  BARRIER;
  for (u32 at = THREAD_X; at < SLAB; at += THREADS_X) {
    float sum = 0.0f;
    UNROLL for (u32 part = 0; part < PARTS; ++part) sum += room[part * SLAB + at];
    totals[at] = sum;
  }
  BARRIER;
}

// The sum of the group of each channel in a run.
FUNCTION void sum_groups(LOCAL const float* totals, u32 in_slab, float* sums) {
  FOR_EACH_CHANNEL {
    const u32 first = (in_slab + (GROUP_SIZE % RUN == 0 ? 0 : i)) / GROUP_SIZE * GROUP_SIZE;
    sums[i] = 0.0f;
    for (u32 c = 0; c < GROUP_SIZE; ++c) sums[i] += totals[first + c];
  }
}
#endif

#ifdef ENTRY_picture_norm
KERNEL(picture_norm, u64 table, u64 from, u64 scale, u64 shift, u64 statistics, u64 seen_mean,
       u64 seen_variance, EPILOGUE_PARAMETERS) {
  SHARED float room[THREADS_X * RUN];
  SHARED float totals[SLAB];
  BEGIN_PICTURE;
  GLOBAL const float* inputs = PLACE(float, from);
  float x[TURNS][4], mean[4], factor[4], start[4];
#if OBSERVED
  FOR_EACH_CHANNEL {
    mean[i] = PLACE(float, seen_mean)[channel + i];
    factor[i] = 1.0f / sqrt(fmax(0.0f, PLACE(float, seen_variance)[channel + i]) + EPSILON);
  }
#else
  float sums[4] = {0.0f, 0.0f, 0.0f, 0.0f}, squares[4] = {0.0f, 0.0f, 0.0f, 0.0f};
  FOR_EACH_CHUNK {
    LOAD_CHUNK(inputs, x);
    FOR_EACH_TURN FOR_EACH_CHANNEL sums[i] += x[t][i];
  }
  sum_channels(sums, room, totals);
  sum_groups(totals, in_slab, mean);
  FOR_EACH_CHANNEL mean[i] /= numbers;
  FOR_EACH_CHUNK {
    if (!HELD) LOAD_CHUNK(inputs, x);
    FOR_EACH_TURN FOR_EACH_CHANNEL {
      const float away = EXISTS ? x[t][i] - mean[i] : 0.0f;
      squares[i] = fma(away, away, squares[i]);
    }
  }
  sum_channels(squares, room, totals);
  sum_groups(totals, in_slab, factor);
  FOR_EACH_CHANNEL factor[i] = 1.0f / sqrt(factor[i] / numbers + EPSILON);
  if (line == 0) FOR_EACH_CHANNEL known[i] = mean[i], known[CHANNELS + i] = factor[i];
#endif
  FOR_EACH_CHANNEL {
    factor[i] *= PLACE(float, scale)[channel + i];
    start[i] = PLACE(float, shift)[channel + i];
  }
  FOR_EACH_CHUNK {
    if (!HELD || OBSERVED) LOAD_CHUNK(inputs, x);
    FOR_EACH_TURN FOR_EACH_CHANNEL x[t][i] = fma(x[t][i] - mean[i], factor[i], start[i]);
    STORE_CHUNK(x);
  }
  END_PASS;
}
#endif

#ifdef ENTRY_picture_norm_back
// With z the normalised input and e the delta times the scale, over a group:
// dx = factor (e - mean(e) - z mean(e z)). `shares` receives each picture's part of the gradients.
KERNEL(picture_norm_back, u64 table, u64 from, u64 above, u64 scale, u64 statistics, u64 shares,
       EPILOGUE_PARAMETERS) {
  SHARED float room[THREADS_X * RUN];
  SHARED float of_scale[SLAB];
  SHARED float of_shift[SLAB];
  BEGIN_PICTURE;
  GLOBAL const float* inputs = PLACE(float, from);
  GLOBAL const float* deltas = PLACE(float, above);
  GLOBAL const float* scales = PLACE(float, scale) + first_channel;
  float x[TURNS][4], d[TURNS][4], mean[4], factor[4];
  float sums[4] = {0.0f, 0.0f, 0.0f, 0.0f}, products[4] = {0.0f, 0.0f, 0.0f, 0.0f};
  FOR_EACH_CHANNEL mean[i] = known[i], factor[i] = known[CHANNELS + i];
  FOR_EACH_CHUNK {
    LOAD_CHUNK(inputs, x);
    LOAD_CHUNK(deltas, d);
    FOR_EACH_TURN FOR_EACH_CHANNEL {
      sums[i] += d[t][i];
      products[i] = fma(d[t][i], x[t][i] - mean[i], products[i]);
    }
  }
  FOR_EACH_CHANNEL products[i] *= factor[i];
  sum_channels(products, room, of_scale);
  sum_channels(sums, room, of_shift);
  GLOBAL float* share = PLACE(float, shares) + picture * 2 * CHANNELS + first_channel;
  for (u32 c = THREAD_X; c < SLAB; c += THREADS_X) {
    share[c] = of_scale[c];
    share[CHANNELS + c] = of_shift[c];
    of_scale[c] *= scales[c] / numbers;
    of_shift[c] *= scales[c] / numbers;
  }
#if PASSES_ON
  BARRIER;
  sum_groups(of_scale, in_slab, products);
  sum_groups(of_shift, in_slab, sums);
  float of_delta[4];
  FOR_EACH_CHANNEL {
    of_delta[i] = factor[i] * scales[in_slab + i];
    products[i] *= -factor[i] * factor[i];
    sums[i] *= -factor[i];
  }
  FOR_EACH_CHUNK {
    if (!HELD) LOAD_CHUNK(inputs, x);
    if (!HELD) LOAD_CHUNK(deltas, d);
    FOR_EACH_TURN FOR_EACH_CHANNEL {
      x[t][i] = fma(x[t][i] - mean[i], products[i], fma(d[t][i], of_delta[i], sums[i]));
    }
    STORE_CHUNK(x);
  }
#endif
  END_PASS;
}
#endif

#ifdef ENTRY_picture_norm_gradient
// Adds up the pictures' shares. The bits of LEARNS say which of the four blocks take a gradient.
KERNEL(picture_norm_gradient, u64 table, u64 shares, u64 statistics, u64 seen_mean,
       u64 seen_variance, u64 to_scale, u64 to_shift, u64 to_mean, u64 to_variance) {
  BEGIN_PASS;
  const u32 c = BLOCK_X * THREADS_X + THREAD_X;
  if (c >= CHANNELS) return;
  GLOBAL const float* share = PLACE(float, shares) + c;
  float of_scale = 0.0f, of_shift = 0.0f;
  for (u32 picture = 0; picture < (JOINS ? 1 : examples); ++picture) {
    of_scale += share[picture * 2 * CHANNELS];
    of_shift += share[(picture * 2 + 1) * CHANNELS];
  }
  if (LEARNS & 1) PLACE(float, to_scale)[c] = of_scale;
  if (LEARNS & 2) PLACE(float, to_shift)[c] = of_shift;
  GLOBAL const float* known = PLACE(float, statistics) + c;
  if (LEARNS & 4) PLACE(float, to_mean)[c] = PLACE(float, seen_mean)[c] - known[0];
  if (LEARNS & 8) {
    const float variance = 1.0f / (known[CHANNELS] * known[CHANNELS]) - EPSILON;
    PLACE(float, to_variance)[c] = PLACE(float, seen_variance)[c] - variance;
  }
}
#endif
