#include "broadcast.h"

#include <sodium.h>
#include <string.h>

#include "learner.h"
#include "link.h"

enum { chunks_max = 1024, chunk_head_bytes = 3, model_head_bytes = 7, tag_bytes = 16 };
enum { set_up = 0, use_broadcast = 6, held_chunks = 7 };

static uint8_t group[address_bytes + 32]; /* its address, then its key */
static uint8_t chunks[4 * parameters_max], held[chunks_max / 8], number;
static size_t chunk_size;

void overhear(const uint8_t* packet, size_t size) {
  if (size <= address_bytes + chunk_head_bytes || memcmp(packet, group, address_bytes) != 0) return;
  packet += address_bytes;
  size -= address_bytes + chunk_head_bytes;
  const size_t index = packet[1] | packet[2] << 8;
  if (index >= chunks_max || (index + 1) * size > sizeof chunks) return;
  if (packet[0] != number || size != chunk_size) memset(held, 0, sizeof held);
  number = packet[0];
  chunk_size = size;
  memcpy(chunks + index * size, packet + chunk_head_bytes, size);
  held[index / 8] |= 1 << index % 8;
}

static int holds_all(uint32_t broadcast, size_t count) {
  if ((uint8_t)broadcast != number) memset(held, 0, sizeof held);
  for (size_t i = 0; i < count; ++i) {
    if ((held[i / 8] >> i % 8 & 1) == 0) return 0;
  }
  return 1;
}

/* Returns whether the chunks are the gateway's, and the learner has taken their model. */
static int take_model(uint32_t broadcast, size_t count, const uint8_t* tag, const uint8_t* key) {
  const size_t size = count * chunk_size;
  const uint8_t nonce[12] = {2, [8] = broadcast, broadcast >> 8, broadcast >> 16, broadcast >> 24};
  uint8_t no_text;
  memset(held, 0, sizeof held);
  if (size < model_head_bytes || crypto_aead_chacha20poly1305_ietf_decrypt(
                                     &no_text, NULL, NULL, tag, tag_bytes, chunks, size, nonce, key))
    return 0;
  crypto_stream_chacha20_ietf_xor_ic(chunks, chunks, size, nonce, 1, group + address_bytes);
  const uint32_t sum = chunks[0] | chunks[1] << 8 | chunks[2] << 16 | (uint32_t)chunks[3] << 24;
  const size_t change_size = chunks[4] | chunks[5] << 8;
  return change_size <= size - model_head_bytes &&
         take_change(chunks + model_head_bytes, change_size, chunks[6], sum);
}

static int is_number(const msgpack_object* field, uint64_t low, uint64_t high) {
  return field->type == MSGPACK_OBJECT_POSITIVE_INTEGER && field->via.u64 >= low &&
         field->via.u64 <= high;
}

static int is_binary(const msgpack_object* field, size_t low, size_t high) {
  return field->type == MSGPACK_OBJECT_BIN && field->via.bin.size >= low &&
         field->via.bin.size <= high;
}

void answer_request(const uint8_t* request, size_t size, const uint8_t session_key[32],
                    msgpack_packer* response) {
  msgpack_unpacked parsed;
  msgpack_unpacked_init(&parsed);
  if (msgpack_unpack_next(&parsed, (const char*)request, size, NULL) != MSGPACK_UNPACK_SUCCESS)
    parsed.data.type = MSGPACK_OBJECT_NIL;
  const size_t count = parsed.data.type == MSGPACK_OBJECT_ARRAY ? parsed.data.via.array.size : 0;
  const msgpack_object* field = parsed.data.via.array.ptr;
  if (count >= 6 && is_number(field, set_up, set_up) &&
      is_binary(field + 5, sizeof group, sizeof group)) {
    memcpy(group, field[5].via.bin.ptr, sizeof group);
    memset(held, 0, sizeof held);
  }
  if (count < 5 || !is_number(field, use_broadcast, use_broadcast) ||
      !is_number(field + 1, 0, UINT32_MAX) || !is_number(field + 2, 1, chunks_max) ||
      !is_binary(field + 3, tag_bytes, tag_bytes) || !is_binary(field + 4, 0, block_max)) {
    answer_message(&parsed.data, response);
  } else if (!holds_all(field[1].via.u64, field[2].via.u64)) {
    msgpack_pack_array(response, 2);
    msgpack_pack_uint8(response, held_chunks);
    msgpack_pack_bin_with_body(response, held, (field[2].via.u64 + 7) / 8);
  } else if (!take_model(field[1].via.u64, field[2].via.u64, (const uint8_t*)field[3].via.bin.ptr,
                         session_key)) {
    answer_status(bad_broadcast, response);
  } else if (field[4].via.bin.size == 0) {
    answer_status(fine, response);
  } else {
    answer_request((const uint8_t*)field[4].via.bin.ptr, field[4].via.bin.size, session_key,
                   response);
  }
  msgpack_unpacked_destroy(&parsed);
}
