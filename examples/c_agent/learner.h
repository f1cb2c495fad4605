/* The messages of docs/protocols/radio.md, for softmax regression. */
#pragma once

#include <msgpack.h>

void observe(const uint8_t* sample, size_t size);
void answer_message(const msgpack_object* request, msgpack_packer* response);
