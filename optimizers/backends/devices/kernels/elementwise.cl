// Layers that treat each number alone. A thread takes a run of four: arrays are aligned and padded.
// `width` counts the numbers of one example.
#include "curves.cl"
#include "pass.cl"

#define BEGIN_RUN                                  \
  BEGIN_PASS;                                      \
  const u32 at = (BLOCK_X * THREADS_X + THREAD_X) * 4; \
  if (at >= examples * (u32)width) return;         \
  float x[4];                                      \
  load_run(PLACE(float, from) + at, 4, true, x)

#ifdef ENTRY_activate
KERNEL(activate, u64 table, u64 width, u64 from, u64 to) {
  BEGIN_RUN;
  UNROLL for (i32 i = 0; i < 4; ++i) x[i] = activated(CURVE, x[i]);
  store_run(x, 4, true, PLACE(float, to) + at);
}
#endif

#ifdef ENTRY_apply_slope
KERNEL(apply_slope, u64 table, u64 width, u64 from, u64 to, u64 kept) {
  BEGIN_RUN;
  float y[4];
  load_run(PLACE(float, kept) + at, 4, true, y);
  UNROLL for (i32 i = 0; i < 4; ++i) x[i] = sloped(CURVE, y[i], x[i]);
  store_run(x, 4, true, PLACE(float, to) + at);
}
#endif

#ifdef ENTRY_add_arrays
KERNEL(add_arrays, u64 table, u64 width, u64 from, u64 to, u64 other) {
  BEGIN_RUN;
  float y[4];
  load_run(PLACE(float, other) + at, 4, true, y);
  UNROLL for (i32 i = 0; i < 4; ++i) x[i] += y[i];
  store_run(x, 4, true, PLACE(float, to) + at);
}
#endif

#ifdef ENTRY_copy_out
KERNEL(copy_out, u64 table, u64 width, u64 from, u64 to) {
  BEGIN_RUN;
  store_run(x, (i32)(examples * (u32)width - at), false, PLACE(float, to) + at);
}
#endif

#ifdef ENTRY_drop_out
// As messages::mix.
FUNCTION u64 mixed(u64 x) {
  x += 0x9e3779b97f4a7c15UL;
  x = (x ^ (x >> 30)) * 0xbf58476d1ce4e5b9UL;
  x = (x ^ (x >> 27)) * 0x94d049bb133111ebUL;
  return x ^ (x >> 31);
}

// The processor's mask for the same seed. `path`: the layer's position in `depth` nested chains.
KERNEL(drop_out, u64 table, u64 width, u64 from, u64 to, u64 least, u64 growth, u64 path,
       u64 depth) {
  BEGIN_RUN;
  u64 seed = node->seed;
  for (u32 i = 0; i < (u32)depth; ++i) seed = mixed(seed + PLACE(u32, path)[i]);
  const u64 drawn = mixed(seed + at);
  UNROLL for (i32 i = 0; i < 4; ++i) {
    x[i] = ((drawn >> (16 * i)) & 0xffff) < least ? 0.0f : x[i] * float_of((u32)growth);
  }
  store_run(x, 4, true, PLACE(float, to) + at);
}
#endif
