// What each kernel of a model is told about a node: `pass_entry` of training/pass_table.hpp.

typedef struct {
  u64 start, correction, first, second, new_parameters, new_first, new_second, flag;
  float rate, keep_first, keep_second, epsilon, decay, proximal, shrunk, second_scale, pull, clip;
} update_entry;

typedef struct {
  u64 bases[5];
  u64 next, inputs, targets, rows, seed;
  update_entry update;
  u32 examples, first_row, begins_step;
  float share, target_offset, target_sign;
} pass_entry;

#define PARAMETERS_SPACE 1
#define OFFSET_OF(place) ((place) & 0xffffffffffffffUL)

// Begins an entry point whose first parameter is `table`. A masked node has no examples.
#define BEGIN_PASS                                                \
  GLOBAL const pass_entry* node = AT(pass_entry, table) + BLOCK_Z; \
  const u32 examples = node->examples;                            \
  if (examples == 0) return

// Ends an entry point that has a BARRIER and can return before it. Without this, PoCL lets all
// threads follow the first one through the branches after the last barrier.
#ifdef __OPENCL_VERSION__
#define END_PASS BARRIER
#else
#define END_PASS
#endif

// A pointer to what the host calls a `place`.
#define PLACE(type, place) AT(type, node->bases[(place) >> 56] + 4 * OFFSET_OF(place))

// A run is four neighbours, of which the first `count` exist. `is_whole`: all do, and are aligned.
FUNCTION void load_run(GLOBAL const float* from, i32 count, bool is_whole, float* to) {
  if (is_whole) {
    const float4 all = *(GLOBAL const float4*)from;
    to[0] = all.x, to[1] = all.y, to[2] = all.z, to[3] = all.w;
  } else {
    UNROLL for (i32 i = 0; i < 4; ++i) to[i] = i < count ? from[i] : 0.0f;
  }
}

FUNCTION void store_run(const float* from, i32 count, bool is_whole, GLOBAL float* to) {
  if (is_whole) {
    *(GLOBAL float4*)to = FLOAT4(from[0], from[1], from[2], from[3]);
  } else {
    UNROLL for (i32 i = 0; i < 4; ++i) {
      if (i < count) to[i] = from[i];
    }
  }
}
