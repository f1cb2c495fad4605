// SGD, or with ADAM Adam, as in core/gradient/, for a run of parameters from `at` on. An address of
// 0 stands for zeros where it is read, and for nothing where it is written.
#include "pass.cl"

FUNCTION void add_correction(MEMORY_PARAMETER, const update_entry* u, u64 at, i32 count,
                             bool is_whole, float* g, const float* w) {
  if (u->correction == 0) return;
  float tilt[4];
  load_run(AT(float, u->correction) + at, count, is_whole, tilt);
  UNROLL for (i32 i = 0; i < 4; ++i) g[i] += tilt[i] + u->pull * w[i];
}

// Moves `w` along the gradient `g`, and stores the moments.
FUNCTION void take_step(MEMORY_PARAMETER, const update_entry* u, u64 at, i32 count, bool is_whole,
                        float* g, float* w) {
  float m[4] = {0.0f, 0.0f, 0.0f, 0.0f}, v[4] = {0.0f, 0.0f, 0.0f, 0.0f};
  if (u->first != 0) load_run(AT(float, u->first) + at, count, is_whole, m);
#if ADAM
  if (u->second != 0) load_run(AT(float, u->second) + at, count, is_whole, v);
  UNROLL for (i32 i = 0; i < 4; ++i) {
    const float slope = g[i] + u->decay * w[i];
    m[i] = u->keep_first * m[i] + (1.0f - u->keep_first) * slope;
    v[i] = u->keep_second * v[i] + (1.0f - u->keep_second) * slope * slope;
    w[i] = u->shrunk * w[i] - u->rate * m[i] / (sqrt(v[i] * u->second_scale) + u->epsilon);
  }
  store_run(v, count, is_whole, AT(float, u->new_second) + at);
#else
  if (u->proximal != 0.0f) load_run(AT(float, u->start) + at, count, is_whole, v);
  UNROLL for (i32 i = 0; i < 4; ++i) {
    m[i] = u->keep_first * m[i] + (g[i] + (u->decay * w[i] + u->proximal * (w[i] - v[i])));
    w[i] -= u->rate * m[i];
  }
#endif
  if (u->new_first != 0) store_run(m, count, is_whole, AT(float, u->new_first) + at);
}

// All threads that raise the flag write the same value.
FUNCTION void store_parameters(MEMORY_PARAMETER, const update_entry* u, u64 at, i32 count,
                               bool is_whole, const float* w) {
  store_run(w, count, is_whole, AT(float, u->new_parameters) + at);
  bool is_finite = true;
  UNROLL for (i32 i = 0; i < 4; ++i) is_finite = is_finite && (i >= count || isfinite(w[i]));
  if (!is_finite) *AT(float, u->flag) = 1.0f;
}
