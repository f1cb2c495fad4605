/* The lower layers of docs/protocols/radio.md: serial frames, and blocks in packets. */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

enum { block_max = 1088 };

struct handlers {
  /* Writes the response to a request, and returns its size. */
  size_t (*answer)(const uint8_t* request, size_t size, uint8_t response[block_max]);
  void (*observe)(const uint8_t* sample, size_t size);
};

/* Serves one connection of a gateway, until it ends. */
void serve(FILE* in, FILE* out, struct handlers agent);
