#include "learner.h"

#include <math.h>
#include <string.h>

enum { sample_bytes = 6240, head_bytes = 10, part_max = 976, one = 1 << 20, limit = 128 * one };
enum { set_up, change_model, train, next_part, status, update };
enum { takes_addresses = 1, takes_broadcasts = 2 };

static size_t inputs, classes, dimension;
static int32_t model[parameters_max];
static float untold[parameters_max]; /* of the updates so far */
static int8_t samples[sample_bytes];
static size_t sample_size, held, oldest;
static struct {
  uint32_t round, samples, loss;
  size_t next; /* the first parameter of the next part */
  float threshold;
} sending;

void observe(const uint8_t* sample, size_t size) {
  if (size < 2 || size > 1 + inputs_max) return;
  if (size != sample_size) held = oldest = 0;
  sample_size = size;
  memcpy(samples + oldest++ * size, sample, size);
  if (oldest > held) held = oldest;
  oldest %= sample_bytes / size;
}

static uint32_t checksum(void) {
  uint32_t sum = 0;
  for (size_t i = 0; i < dimension; ++i) sum = (sum ^ sum >> 15 ^ (uint32_t)model[i]) * 16777619U;
  return sum;
}

/* The gateway's changes are dense. This agent takes them as int8. */
static int add_change(const uint8_t* change, size_t size) {
  if (size < head_bytes || change[0] != 1 || change[1] != 0) return not_understood;
  const size_t first = change[2] | change[3] << 8, end = change[4] | change[5] << 8;
  const int64_t step =
      (int32_t)(change[6] | change[7] << 8 | change[8] << 16 | (uint32_t)change[9] << 24);
  if (first >= end || end > dimension || size != head_bytes + end - first) return not_understood;
  for (size_t i = first; i < end; ++i) {
    const int64_t sum = model[i] + (int8_t)change[head_bytes + i - first] * step;
    model[i] = (int32_t)(sum >= limit ? limit - 1 : sum < -limit ? -limit : sum);
  }
  return fine;
}

int take_change(const uint8_t* change, size_t size, int from_zeros, uint32_t expected) {
  if (from_zeros) memset(model, 0, sizeof model);
  return add_change(change, size) == fine && checksum() == expected;
}

/* One step of SGD. Returns the loss before it. */
static float descend(float* weights, const int8_t* sample, float rate) {
  float* biases = weights + classes * inputs;
  float scores[classes_max], best = -INFINITY, sum = 0;
  for (size_t c = 0; c < classes; ++c) {
    scores[c] = biases[c];
    for (size_t i = 0; i < inputs; ++i) scores[c] += weights[c * inputs + i] * sample[1 + i] / 32;
    best = fmaxf(best, scores[c]);
  }
  for (size_t c = 0; c < classes; ++c) sum += expf(scores[c] - best);
  for (size_t c = 0; c < classes; ++c) {
    const float step = rate * (expf(scores[c] - best) / sum - (c == (size_t)sample[0]));
    biases[c] -= step;
    for (size_t i = 0; i < inputs; ++i) weights[c * inputs + i] -= step * sample[1 + i] / 32;
  }
  return logf(sum) + best - scores[sample[0]];
}

static size_t count_above(float threshold) {
  size_t count = 0;
  for (size_t i = 0; i < dimension; ++i) count += fabsf(untold[i]) > threshold;
  return count;
}

static void train_round(uint32_t round, uint32_t steps, float rate, size_t keep) {
  static float weights[parameters_max];
  static const int8_t* usable[sample_bytes / 2];
  size_t count = 0;
  for (size_t i = 0; i < held && sample_size == 1 + inputs; ++i) {
    if ((uint8_t)samples[i * sample_size] < classes) usable[count++] = samples + i * sample_size;
  }
  for (size_t i = 0; i < dimension; ++i) weights[i] = (float)model[i] / one;
  float loss = 0;
  for (size_t i = 0; i < count; ++i) loss += descend(weights, usable[i], 0) / (float)count;
  for (size_t i = 0; i < steps && count > 0; ++i)
    descend(weights, usable[(round + i) % count], rate);
  for (size_t i = 0; i < dimension; ++i) untold[i] += weights[i] * one - (float)model[i];
  sending.round = round;
  sending.samples = (uint32_t)count;
  sending.loss = (uint32_t)(fminf(loss, 127) * one);
  sending.next = count > 0 ? 0 : dimension;
  for (sending.threshold = 1; count_above(sending.threshold) > keep;) sending.threshold *= 1.1F;
}

static void put_nibble(uint8_t* change, size_t* nibbles, unsigned value) {
  change[*nibbles / 2] |= (uint8_t)((value & 15) << *nibbles % 2 * 4);
  ++*nibbles;
}

/* A sparse change of int8 values. Returns its size. */
static size_t write_part(uint8_t change[part_max]) {
  float largest = 0;
  for (size_t i = sending.next; i < dimension; ++i) largest = fmaxf(largest, fabsf(untold[i]));
  const uint32_t step = (uint32_t)(fminf(largest, limit) / 127) + 1;
  const size_t first = sending.next;
  size_t nibbles = 2 * head_bytes, i = first;
  for (unsigned gap = 0; i < dimension && nibbles + 3 <= 2 * part_max; ++i) {
    if (fabsf(untold[i]) > sending.threshold) {
      const int level = (int)lroundf(fmaxf(-127, fminf(127, untold[i] / (float)step)));
      untold[i] -= (float)level * (float)step;
      put_nibble(change, &nibbles, gap);
      put_nibble(change, &nibbles, (unsigned)level);
      put_nibble(change, &nibbles, (unsigned)level >> 4);
      gap = 0;
    } else if (++gap == 15) {
      put_nibble(change, &nibbles, 15);
      gap = 0;
    }
  }
  if (nibbles % 2 != 0) put_nibble(change, &nibbles, 15);
  sending.next = i;
  const uint8_t head[head_bytes] = {1,      1,    first,     first >> 8, i,
                                    i >> 8, step, step >> 8, step >> 16, step >> 24};
  memcpy(change, head, head_bytes);
  return nibbles / 2;
}

static void pack_numbers(msgpack_packer* out, size_t fields, const uint32_t* numbers,
                         size_t count) {
  msgpack_pack_array(out, fields);
  for (size_t i = 0; i < count; ++i) msgpack_pack_uint32(out, numbers[i]);
}

static int set_shape(const uint32_t field[5]) {
  if (field[1] > inputs_max || field[2] != 0 || field[3] > classes_max) return too_large;
  const size_t size = (size_t)(field[1] + 1) * field[3];
  if (size != dimension || checksum() != field[4]) memset(model, 0, sizeof model);
  memset(untold, 0, sizeof untold);
  inputs = field[1];
  classes = field[3];
  sending.next = dimension = size;
  return fine;
}

void answer_status(uint32_t problem, msgpack_packer* response) {
  pack_numbers(response, 4,
               (uint32_t[]){status, problem, checksum(), takes_addresses | takes_broadcasts}, 4);
}

void answer_message(const msgpack_object* request, msgpack_packer* response) {
  const size_t count = request->type == MSGPACK_OBJECT_ARRAY ? request->via.array.size : 0;
  const msgpack_object* given = request->via.array.ptr;
  uint32_t field[8] = {status};
  for (size_t i = 0; i < count && i < 8; ++i) {
    if (given[i].type == MSGPACK_OBJECT_POSITIVE_INTEGER) field[i] = (uint32_t)given[i].via.u64;
  }
  const int trains = field[0] == train && count >= 8 && dimension > 0;
  if (trains) train_round(field[1], field[2], (float)field[3] / one, field[6]);
  if (trains || (field[0] == next_part && field[1] == sending.round && sending.next < dimension)) {
    uint8_t change[part_max] = {0};
    const size_t size = sending.next < dimension ? write_part(change) : 0;
    pack_numbers(response, 5, (uint32_t[]){update, sending.round, sending.samples, sending.loss},
                 4);
    msgpack_pack_bin_with_body(response, change, size);
    return;
  }
  uint32_t problem = not_understood;
  if (field[0] == set_up && count >= 5) problem = set_shape(field);
  if (field[0] == change_model && count >= 2 && given[1].type == MSGPACK_OBJECT_BIN)
    problem = add_change((const uint8_t*)given[1].via.bin.ptr, given[1].via.bin.size);
  answer_status(problem, response);
}
