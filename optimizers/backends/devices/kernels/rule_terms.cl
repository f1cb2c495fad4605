// What the kernels of the aggregation rules share. Each repeats the sums of its namesake in
// aggregation/kernels/, in the same order and precision. `rows` is a table of the rows' addresses.

#define FLOAT_MOST 3.402823466e+38f
#define COLUMN ((u64)BLOCK_X * THREADS_X + THREAD_X)
#define ROW(i) AT(const float, AT(const u64, rows)[i])
// Of a tensor that is zero where it has no address.
#define OR_ZERO(tensor, k) ((tensor) != 0 ? AT(const float, tensor)[k] : 0.0f)
// Loads that a thread has in flight before it needs the first.
#define AHEAD 8

// Brings x between -most and most. A NaN becomes `most`, as in the processor's vectors.
#define CLAMP(x, most)                \
  {                                   \
    x = -(most) > x ? -(most) : x;    \
    x = x < (most) ? x : (most);      \
  }

// Orders two elements of the array v.
#define X(low, high)                             \
  {                                              \
    const float smaller = fmin(v[low], v[high]); \
    v[high] = fmax(v[low], v[high]);             \
    v[low] = smaller;                            \
  }

FUNCTION bool has_change_mark(float value) {
  return (bits_of(value) & 1u) != 0;
}

FUNCTION float with_change_mark(float value, bool changed) {
  return float_of((bits_of(value) & ~1u) | (changed ? 1u : 0u));
}
