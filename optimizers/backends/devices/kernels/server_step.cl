// The server steps, with the expressions of optimizers/core/server/server_step.cpp. One of the
// macros PLAIN, HEAVY_BALL, NESTEROV, ADAGRAD, ADAM, YOGI and ADAMW is defined.
#include "rule_terms.cl"

// `numbers` holds the floats of a `moment_step`, in their order.
KERNEL(server_step, u64 size, u64 numbers, u64 present, u64 target, u64 first, u64 second,
       u64 next_first, u64 next_second, u64 out) {
  const u64 k = COLUMN;
  if (k >= size) return;
  GLOBAL const float* number = AT(const float, numbers);
  const float weight = number[0], rate = number[1], beta1 = number[2], beta2 = number[3];
  const float epsilon = number[4], second_start = number[5];
  const float bias1 = number[6], bias2 = number[7], decay = number[8];
  const float x = AT(const float, present)[k], delta = weight * (AT(const float, target)[k] - x);
  float m = OR_ZERO(first, k), v = OR_ZERO(second, k);
#if defined(PLAIN)
  const float change = rate * delta;
#elif defined(HEAVY_BALL)
  m = beta1 * m + delta;
  const float change = rate * m;
#elif defined(NESTEROV)
  m = beta1 * m + delta;
  const float change = rate * (delta + beta1 * m);
#elif defined(ADAMW)
  m = beta1 * m + (1.0f - beta1) * delta;
  v = beta2 * v + (1.0f - beta2) * delta * delta;
  const float change = rate * (m / bias1 / (sqrt(v / bias2) + epsilon) - decay * x);
#else
  const float square = delta * delta;
  m = beta1 * m + (1.0f - beta1) * delta;
  v += second_start;
#if defined(ADAGRAD)
  v += square;
#elif defined(ADAM)
  v = beta2 * v + (1.0f - beta2) * square;
#else
  const u32 sign = 0x80000000u;
  v -= (1.0f - beta2) * float_of((bits_of(square) & ~sign) | (bits_of(v - square) & sign));
#endif
  const float change = rate * m / (sqrt(v) + epsilon);
#endif
  if (next_first != 0) AT(float, next_first)[k] = m;
  if (next_second != 0) AT(float, next_second)[k] = v;
  AT(float, out)[k] = x + change;
}
