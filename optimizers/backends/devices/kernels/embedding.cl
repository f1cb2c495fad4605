// An embedding of TOKENS rows of WIDTH numbers, for texts of LENGTH tokens. A thread takes a run of
// four of a row. ALIGNED: all rows begin at multiples of four.
#include "pass.cl"

#define RUNS ((WIDTH + 3) / 4)

// What is no token counts as the last one.
FUNCTION u32 token_of(float input) {
  return input >= 0.0f && input < (float)TOKENS ? min((u32)input, (u32)TOKENS - 1) : TOKENS - 1;
}

#ifdef ENTRY_embed
KERNEL(embed, u64 table, u64 inputs, u64 tokens, u64 places, u64 outputs) {
  BEGIN_PASS;
  const u32 at = BLOCK_X * THREADS_X + THREAD_X, row = at / RUNS, column = at % RUNS * 4;
  if (row >= examples * LENGTH) return;
  const u64 token = token_of(PLACE(float, inputs)[row]);
  const i32 count = WIDTH - (i32)column;
  float x[4], y[4];
  load_run(PLACE(float, tokens) + token * WIDTH + column, count, ALIGNED, x);
  load_run(PLACE(float, places) + row % LENGTH * WIDTH + column, count, ALIGNED, y);
  UNROLL for (i32 e = 0; e < 4; ++e) x[e] += y[e];
  store_run(x, count, ALIGNED, PLACE(float, outputs) + row * WIDTH + column);
}
#endif

#ifdef ENTRY_sort_tokens
// A stable sort, in which each thread counts the tokens that come before its own. It writes the
// tokens to `sorted`, and where each was to `order`.
KERNEL(sort_tokens, u64 table, u64 inputs, u64 sorted, u64 order) {
  SHARED u32 others[THREADS_X];
  BEGIN_PASS;
  const u32 count = examples * LENGTH, at = BLOCK_X * THREADS_X + THREAD_X;
  if (BLOCK_X * THREADS_X >= count) return;
  GLOBAL const float* text = PLACE(float, inputs);
  const u32 own = at < count ? token_of(text[at]) : TOKENS;
  u32 rank = 0;
  for (u32 first = 0; first < count; first += THREADS_X) {
    others[THREAD_X] = first + THREAD_X < count ? token_of(text[first + THREAD_X]) : TOKENS;
    BARRIER;
    const i32 earlier = (i32)at - (i32)first;
    _Pragma("unroll 16") for (i32 i = 0; i < THREADS_X; ++i) {
      rank += others[i] < own + (i < earlier ? 1 : 0) ? 1 : 0;
    }
    BARRIER;
  }
  if (at < count) {
    PLACE(u32, sorted)[rank] = own;
    PLACE(u32, order)[rank] = at;
  }
  END_PASS;
}
#endif

#ifdef ENTRY_add_by_token
FUNCTION u32 count_below(GLOBAL const u32* sorted, u32 count, u32 token) {
  u32 first = 0;
  while (first < count) {
    const u32 middle = (first + count) / 2;
    if (sorted[middle] < token) {
      first = middle + 1;
    } else {
      count = middle;
    }
  }
  return first;
}

// Each token's gradient is the sum of its deltas, in the order of the text. With ADDS it is added
// to what `gradient` holds. RUN_THREADS threads share a row.
KERNEL(add_by_token, u64 table, u64 sorted, u64 order, u64 deltas, u64 gradient) {
  BEGIN_PASS;
  const u32 at = BLOCK_X * THREADS_X + THREAD_X, token = at / RUN_THREADS;
  if (token >= TOKENS) return;
  const u32 first = count_below(PLACE(u32, sorted), examples * LENGTH, token);
  const u32 end = count_below(PLACE(u32, sorted), examples * LENGTH, token + 1);
  if (ADDS && first == end) return;
  GLOBAL const u32* rows = PLACE(u32, order);
  for (i32 column = at % RUN_THREADS * 4; column < WIDTH; column += 4 * RUN_THREADS) {
    GLOBAL const float* from = PLACE(float, deltas) + column;
    GLOBAL float* to = PLACE(float, gradient) + token * WIDTH + column;
    float sums[4] = {0.0f, 0.0f, 0.0f, 0.0f};
    if (ADDS) load_run(to, WIDTH - column, ALIGNED, sums);
    _Pragma("unroll 8") for (u32 i = first; i < end; ++i) {
      float x[4];
      load_run(from + rows[i] * WIDTH, WIDTH - column, ALIGNED, x);
      UNROLL for (i32 e = 0; e < 4; ++e) sums[e] += x[e];
    }
    store_run(sums, WIDTH - column, ALIGNED, to);
  }
}
#endif
