/* The broadcasts of docs/protocols/radio.md. */
#pragma once

#include <msgpack.h>

void overhear(const uint8_t* packet, size_t size);
/* Joins the group of a request to set up, and answers a request to use a broadcast. Passes every
   other request on to the learner. */
void answer_request(const uint8_t* request, size_t size, const uint8_t session_key[32],
                    msgpack_packer* response);
