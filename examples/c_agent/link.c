#include "link.h"

#include <string.h>

enum { packet_max = 256, frame_max = 1 + address_bytes + packet_max + 4 };
enum { padded_max = block_max + 256 };
enum { radio_port, sample_port, log_port, echo_port, addressed_port };

static uint32_t crc32(const uint8_t* bytes, size_t size) {
  uint32_t crc = ~0U;
  for (size_t i = 0; i < size; ++i) {
    crc ^= bytes[i];
    for (int bit = 0; bit < 8; ++bit) crc = crc >> 1 ^ (crc & 1 ? 0xedb88320U : 0);
  }
  return ~crc;
}

static void send_frame(FILE* out, uint8_t port, const uint8_t* payload, size_t size) {
  uint8_t frame[frame_max] = {port};
  memcpy(frame + 1, payload, size++);
  const uint32_t crc = crc32(frame, size);
  for (int i = 0; i < 4; ++i) frame[size++] = (uint8_t)(crc >> 8 * i);
  fputc(0, out);
  for (size_t at = 0; at <= size;) {
    size_t run = 0;
    while (run < 254 && at + run < size && frame[at + run] != 0) ++run;
    fputc((int)run + 1, out);
    fwrite(frame + at, 1, run, out);
    at += run + (run < 254);
  }
  fputc(0, out);
  fflush(out);
}

/* Reads the next intact frame, and returns its size without the CRC; 0: the input has ended. */
static size_t read_frame(FILE* in, uint8_t frame[frame_max]) {
  size_t size = 0;
  int left = 0, zero_follows = 0;
  for (int next; (next = fgetc(in)) != EOF;) {
    if (next == 0) {
      /* Any bytes that are followed by their own CRC have this one. */
      if (size >= 5 && size <= frame_max && crc32(frame, size) == 0x2144df1cU) return size - 4;
      size = 0;
      left = zero_follows = 0;
      continue;
    }
    if ((left > 0 || zero_follows) && size++ < frame_max) frame[size - 1] = left > 0 ? next : 0;
    if (left-- > 0) continue;
    left = next - 1;
    zero_follows = next != 255;
  }
  return 0;
}

static uint8_t gf_times(uint8_t a, uint8_t b) {
  uint8_t product = 0;
  for (; b != 0; b >>= 1, a = (uint8_t)(a << 1 ^ (a & 0x80 ? 0x1d : 0))) product ^= b & 1 ? a : 0;
  return product;
}

static uint8_t gf_inverse(uint8_t a) {
  uint8_t power = 1; /* a to the power of 254 */
  for (int i = 0; i < 7; ++i) power = gf_times(power, a = gf_times(a, a));
  return power;
}

/* Some symbols of one block. */
struct symbols {
  uint8_t block, size, needed, held;
  uint8_t numbers[256];
  uint8_t bytes[padded_max];
};

/* Computes symbol x from a complete set of others, by Lagrange interpolation. */
static void compute_symbol(const struct symbols* from, uint8_t x, uint8_t* symbol) {
  memset(symbol, 0, from->size);
  for (int i = 0; i < from->held; ++i) {
    uint8_t above = 1, below = 1;
    for (int j = 0; j < from->held; ++j) {
      if (j == i) continue;
      above = gf_times(above, x ^ from->numbers[j]);
      below = gf_times(below, from->numbers[i] ^ from->numbers[j]);
    }
    const uint8_t factor = gf_times(above, gf_inverse(below));
    for (int b = 0; factor != 0 && b < from->size; ++b)
      symbol[b] ^= gf_times(factor, from->bytes[i * from->size + b]);
  }
}

struct link {
  struct symbols request;
  uint8_t response[block_max];
  size_t response_size;
  const uint8_t* address; /* NULL until the gateway has used it */
};

static void send_packet(const struct link* link, const uint8_t* packet, size_t size, FILE* out) {
  if (link->address == NULL) {
    send_frame(out, radio_port, packet, size);
    return;
  }
  uint8_t addressed[address_bytes + packet_max];
  memcpy(addressed, link->address, address_bytes);
  addressed[0] |= 1;
  memcpy(addressed + address_bytes, packet, size);
  send_frame(out, addressed_port, addressed, address_bytes + size);
}

static void take_fragment(struct link* link, const uint8_t* packet, size_t size,
                          struct handlers agent) {
  struct symbols* got = &link->request;
  const uint8_t block = packet[0], each = packet[2], needed = packet[3];
  if (each == 0 || each * needed > padded_max) return;
  const int is_known = got->needed > 0 && got->block == block;
  if (is_known && got->held == got->needed) return;
  if (!is_known || got->size != each || got->needed != needed)
    *got = (struct symbols){.block = block, .size = each, .needed = needed};
  uint8_t number = packet[1];
  for (size_t at = 4; at + each <= size && got->held < needed; at += each, ++number) {
    if (memchr(got->numbers, number, got->held) != NULL) continue;
    memcpy(got->bytes + got->held * each, packet + at, each);
    got->numbers[got->held++] = number;
  }
  if (got->held < needed) return;
  uint8_t request[padded_max];
  for (int i = 0; i < needed; ++i) compute_symbol(got, (uint8_t)i, request + i * each);
  size_t end = (size_t)needed * each - 1;
  while (end > 0 && request[end] == 0) --end;
  link->response_size = end <= block_max ? agent.answer(request, end, link->response) : 0;
}

static void answer_poll(const struct link* link, const uint8_t poll[6], FILE* out) {
  const struct symbols* got = &link->request;
  const int is_known = got->needed > 0 && got->block == poll[0];
  uint8_t packet[packet_max] = {poll[0], is_known ? got->needed - got->held : 0};
  if (!is_known || got->held < got->needed) {
    send_packet(link, packet, 4, out);
    return;
  }
  const size_t size_max = poll[2], per_packet = poll[5], size = link->response_size;
  if (size_max < 7 || per_packet == 0 || 4 + per_packet * size_max > packet_max) return;
  struct symbols all = {.held = (uint8_t)(size / size_max + 1)};
  all.size = (uint8_t)(size / all.held + 1);
  for (int i = 0; i < all.held; ++i) all.numbers[i] = (uint8_t)i;
  memcpy(all.bytes, link->response, size);
  all.bytes[size] = 0x80;
  packet[2] = all.size;
  packet[3] = all.held;
  const size_t wanted = poll[4] < all.held ? poll[4] : all.held;
  for (size_t sent = 0; sent < wanted;) {
    size_t at = 4;
    packet[1] = (uint8_t)(poll[1] + sent);
    for (size_t i = 0; i < per_packet && sent < wanted; ++i, ++sent, at += all.size)
      compute_symbol(&all, (uint8_t)(poll[1] + sent), packet + at);
    send_packet(link, packet, at, out);
  }
}

void serve(FILE* in, FILE* out, struct handlers agent) {
  struct link link = {0};
  uint8_t frame[frame_max];
  for (size_t size; (size = read_frame(in, frame)) > 0;) {
    const uint8_t* payload = frame + 1;
    --size;
    if (frame[0] == sample_port) agent.observe(payload, size);
    if (frame[0] == echo_port) send_frame(out, echo_port, payload, 0);
    if (frame[0] == addressed_port && size >= address_bytes) {
      if (memcmp(payload, agent.address, address_bytes) != 0) {
        agent.overhear(payload, size);
        continue;
      }
      link.address = agent.address;
      payload += address_bytes;
      size -= address_bytes;
    } else if (frame[0] != radio_port || link.address != NULL) {
      continue;
    }
    if (size < 5) continue;
    if (payload[3] != 0) {
      take_fragment(&link, payload, size, agent);
    } else if (size == 6) {
      answer_poll(&link, payload, out);
    }
  }
}
