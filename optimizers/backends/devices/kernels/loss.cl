// The losses of core/models/loss.hpp. LANES threads share a row of WIDTH outputs.
#include "block_sums.cl"
#include "pass.cl"

#ifdef ENTRY_loss
// The first of the largest outputs but `left_out`; WIDTH if all are NaN.
FUNCTION u32 likeliest(GLOBAL const float* said, u32 end, u32 left_out, LOCAL float* room) {
  float own = -INFINITY;
  u32 found = WIDTH;
  for (u32 i = THREAD_X % LANES; i < end; i += LANES) {
    if (i != left_out && (said[i] > own || (found == WIDTH && said[i] == own))) {
      own = said[i];
      found = i;
    }
  }
  const float all = largest_of_lanes(own, LANES, room);
  return (u32)-largest_of_lanes(own == all ? -(float)found : -(float)WIDTH, LANES, room);
}

// Writes two sums for each block: of the losses, and of the right answers. With TRAINS it writes
// the derivative of the mean loss. With THRESHOLD only an example's last place has an answer.
KERNEL(loss, u64 table, u64 outputs, u64 targets, u64 deltas, u64 sums, u64 weights, u64 positive,
       u64 threshold) {
  SHARED float room[THREADS_X];
  BEGIN_PASS;
  const u32 rows = examples * PLACES, lane = THREAD_X % LANES;
  const u32 row = BLOCK_X * (THREADS_X / LANES) + THREAD_X / LANES;
  const u32 end = row < rows ? WIDTH : 0, first = row < rows ? row * WIDTH : 0;
  GLOBAL const float* said = PLACE(float, outputs) + first;
  GLOBAL float* slopes = PLACE(float, deltas) + first;
  const float target = row < rows ? PLACE(float, targets)[row] : 0.0f;
  float value = 0.0f, right = 0.0f;
#if SQUARED
  if (row < rows) {
    const float error = said[0] - target;
    value = 0.5f * error * error;
    if (TRAINS) slopes[0] = error / (float)rows;
  }
#else
  const u32 label = min((u32)target, (u32)WIDTH - 1);
  float largest = -INFINITY, sum = 0.0f;
  for (u32 i = lane; i < end; i += LANES) largest = fmax(largest, said[i]);
  largest = largest_of_lanes(largest, LANES, room);
  for (u32 i = lane; i < end; i += LANES) sum += exp(said[i] - largest);
  sum = sum_of_lanes(sum, LANES, room);
  const float weight = WEIGHTED ? PLACE(float, weights)[label] : 1.0f;
  if (row < rows && lane == 0) value = (log(sum) - (said[label] - largest)) * weight;
#if TRAINS
  const float inverse = 1.0f / sum, scale = weight / (float)rows;
  for (u32 i = lane; i < end; i += LANES) {
    slopes[i] = (exp(said[i] - largest) * inverse - (i == label ? 1.0f : 0.0f)) * scale;
  }
#else
  u32 answer = likeliest(said, end, THRESHOLD ? (u32)positive : WIDTH, room);
  if (THRESHOLD && exp(said[positive] - largest) * (1.0f / sum) >= float_of((u32)threshold)) {
    answer = (u32)positive;
  }
  const bool counts = row < rows && lane == 0 && (!THRESHOLD || row % PLACES == PLACES - 1);
  right = sum_of_lanes(counts && answer == label ? 1.0f : 0.0f, THREADS_X, room);
#endif
#endif
  value = sum_of_lanes(value, THREADS_X, room);
  if (THREAD_X == 0) {
    PLACE(float, sums)[2 * BLOCK_X] = value;
    PLACE(float, sums)[2 * BLOCK_X + 1] = right;
  }
  END_PASS;
}
#endif

#ifdef ENTRY_add_losses
KERNEL(add_losses, u64 table, u64 parts, u64 count, u64 sums) {
  SHARED float room[THREADS_X];
  BEGIN_PASS;
  float value = 0.0f, right = 0.0f;
  for (u32 i = THREAD_X; i < (u32)count; i += THREADS_X) {
    value += PLACE(float, parts)[2 * i];
    right += PLACE(float, parts)[2 * i + 1];
  }
  value = sum_of_lanes(value, THREADS_X, room);
  right = sum_of_lanes(right, THREADS_X, room);
  if (THREAD_X == 0) {
    PLACE(float, sums)[0] = value;
    PLACE(float, sums)[1] = right;
  }
  END_PASS;
}
#endif
