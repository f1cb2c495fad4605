// How a pass begins.
#include "pass.cl"

#ifdef ENTRY_advance
// Replaces each node's entry by its next, so that one recording serves every step.
KERNEL(advance, u64 table) {
  GLOBAL u64* own = AT(u64, table + BLOCK_Z * sizeof(pass_entry));
  const u64 next = (AT(pass_entry, table) + BLOCK_Z)->next;
  BARRIER;
  if (THREAD_X < sizeof(pass_entry) / 8) own[THREAD_X] = AT(u64, next)[THREAD_X];
}
#endif

#ifdef ENTRY_gather
// Copies a node's rows of the data set. Of a text, each place's target is the next token.
KERNEL(gather, u64 table, u64 inputs, u64 targets) {
  BEGIN_PASS;
  const u32 runs = (FEATURES + 3) / 4, at = BLOCK_X * THREADS_X + THREAD_X;
  const u32 example = at / runs, column = at % runs * 4;
  if (example >= examples) return;
  const u64 row = node->rows == 0 ? node->first_row + example : AT(u32, node->rows)[example];
  const i32 count = FEATURES - (i32)column;
  GLOBAL const float* from = AT(float, node->inputs) + row * FEATURES + column;
  float x[4];
  load_run(from, count, FEATURES % 4 == 0, x);
  store_run(x, count, FEATURES % 4 == 0, PLACE(float, inputs) + example * FEATURES + column);
  if (node->targets == 0) return;
  GLOBAL float* wanted = PLACE(float, targets) + example * PLACES;
  if (column == 0) {
    wanted[PLACES - 1] = node->target_offset + node->target_sign * AT(float, node->targets)[row];
  }
  UNROLL for (i32 i = 0; i < 4; ++i) {
    if (PLACES > 1 && i < count && column + i > 0) wanted[column + i - 1] = x[i];
  }
}
#endif
