/* The messages of docs/protocols/radio.md, for softmax regression. */
#pragma once

#include <msgpack.h>

enum { inputs_max = 128, classes_max = 16, parameters_max = (inputs_max + 1) * classes_max };
enum { fine, not_understood, too_large, bad_broadcast };

void observe(const uint8_t* sample, size_t size);
void answer_message(const msgpack_object* request, msgpack_packer* response);
void answer_status(uint32_t problem, msgpack_packer* response);
/* Adds a change of all parameters, and returns whether the result has this checksum. */
int take_change(const uint8_t* change, size_t size, int from_zeros, uint32_t expected);
