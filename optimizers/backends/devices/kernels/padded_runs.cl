#include "pass.cl"

// As `load_run` from `from + at`, but `count` may be 0 or less, and the run is zeros then. It has
// no branch for that, so several loads can be in flight. `is_aligned`: runs that exist are whole.
FUNCTION void load_run_or_zeros(GLOBAL const float* from, u32 at, i32 count, bool is_aligned,
                                float* to) {
  load_run(from + (count > 0 ? at : 0), count, is_aligned, to);
  UNROLL for (i32 e = 0; e < 4; ++e) to[e] = count > 0 ? to[e] : 0.0f;
}
