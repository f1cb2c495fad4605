/* The lower layers of docs/protocols/radio.md: serial frames, and blocks in packets. */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

enum { block_max = 1088, address_bytes = 4 };

struct handlers {
  /* Writes the response to a request, and returns its size. */
  size_t (*answer)(const uint8_t* request, size_t size, uint8_t response[block_max]);
  void (*observe)(const uint8_t* sample, size_t size);
  /* Takes a packet with another address than the agent's, which may be its group's. */
  void (*overhear)(const uint8_t* packet, size_t size);
  uint8_t address[address_bytes];
};

/* Serves one connection of a gateway, until it ends. */
void serve(FILE* in, FILE* out, struct handlers agent);
