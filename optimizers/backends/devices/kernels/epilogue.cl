// How the kernel of an `extensible_call` ends. A thread takes RUN neighbours, 1 or an aligned 4.
#include "curves.cl"
#include "pass.cl"

typedef struct {
  GLOBAL float* to;
  GLOBAL const float* addend;
  GLOBAL float* kept;
} epilogue;

// The last parameters of the entry point.
#define EPILOGUE_PARAMETERS u64 to, u64 addend, u64 kept
#define EPILOGUE {PLACE(float, to), PLACE(float, addend), PLACE(float, kept)}

// It does not store `x`, so that the loads of several runs can be in flight together.
FUNCTION void apply_epilogue(const epilogue* end, u32 at, float* x) {
  float other[4];
  if (ADDS) {
    load_run(end->addend + at, RUN, RUN == 4, other);
    UNROLL for (i32 i = 0; i < RUN; ++i) x[i] += other[i];
  }
  if (KEEPS) store_run(x, RUN, RUN == 4, end->kept + at);
  if (SLOPE) load_run(end->kept + at, RUN, RUN == 4, other);
  UNROLL for (i32 i = 0; i < RUN; ++i) {
    x[i] = SLOPE ? sloped(SLOPE, other[i], x[i]) : activated(CURVE, x[i]);
  }
}
