/* An agent of the profile embedded_min, with msgpack-c and libsodium and nothing of Starling's.
   Usage: c_agent IDENTITY_PAGE SOCKET */
#include <signal.h>
#include <sodium.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "broadcast.h"
#include "learner.h"
#include "link.h"

enum { greeting_bytes = 17, counter_bytes = 4, tag_bytes = 16 };

static uint8_t page[104], session_key[32];
static uint32_t sent, received;
static int has_session;

static size_t greet(const uint8_t* request, uint8_t* response) {
  uint8_t half_way[32];
  response[0] = 1;
  randombytes_buf(response + 1, 16);
  crypto_core_hchacha20(half_way, request + 1, page + 8, NULL);
  crypto_core_hchacha20(session_key, response + 1, half_way, NULL);
  sent = received = 0;
  has_session = 1;
  return greeting_bytes;
}

static size_t answer(const uint8_t* request, size_t size, uint8_t response[block_max]) {
  if (size == greeting_bytes && request[0] == 1) return greet(request, response);
  if (!has_session || size <= counter_bytes + tag_bytes) return 0;
  uint8_t nonce[12] = {0}, message[block_max];
  memcpy(nonce + 8, request, counter_bytes);
  const uint32_t counter = nonce[8] | nonce[9] << 8 | nonce[10] << 16 | (uint32_t)nonce[11] << 24;
  unsigned long long length = 0;
  if (counter <= received || crypto_aead_chacha20poly1305_ietf_decrypt(
                                 message, &length, NULL, request + counter_bytes,
                                 size - counter_bytes, NULL, 0, nonce, session_key) != 0)
    return 0;
  received = counter;

  msgpack_sbuffer reply;
  msgpack_packer packer;
  msgpack_sbuffer_init(&reply);
  msgpack_packer_init(&packer, &reply, msgpack_sbuffer_write);
  answer_request(message, length, session_key, &packer);

  ++sent;
  nonce[0] = 1;
  for (int i = 0; i < counter_bytes; ++i) response[i] = nonce[8 + i] = (uint8_t)(sent >> 8 * i);
  crypto_aead_chacha20poly1305_ietf_encrypt(response + counter_bytes, &length,
                                            (const uint8_t*)reply.data, reply.size, NULL, 0, NULL,
                                            nonce, session_key);
  msgpack_sbuffer_destroy(&reply);
  return counter_bytes + length;
}

/* Nothing authenticates streamed samples, so the identity page must allow them. */
static void take_sample(const uint8_t* sample, size_t size) {
  if (page[6] != 0) observe(sample, size);
}

int main(int count, char** words) {
  struct sockaddr_un address = {.sun_family = AF_UNIX};
  FILE* file =
      count == 3 && strlen(words[2]) < sizeof address.sun_path ? fopen(words[1], "rb") : NULL;
  if (file == NULL || fread(page, sizeof page, 1, file) != 1 || memcmp(page, "AGENT1", 6) != 0 ||
      page[7] != 0 || sodium_init() < 0) {
    fputs("usage: c_agent PAGE SOCKET, with a page of `starling enroll` for embedded_min\n",
          stderr);
    return 2;
  }
  fclose(file);
  uint8_t derived[32];
  crypto_core_hchacha20(derived, (const uint8_t*)"starling packet", page + 8, NULL);
  const struct handlers agent = {
      answer, take_sample, overhear, {derived[0] & 0xfe, derived[1], derived[2], derived[3]}};
  strcpy(address.sun_path, words[2]);
  signal(SIGPIPE, SIG_IGN);
  struct stat earlier;
  if (lstat(words[2], &earlier) == 0 && S_ISSOCK(earlier.st_mode)) unlink(words[2]);
  const int listener = socket(AF_UNIX, SOCK_STREAM, 0);
  if (bind(listener, (struct sockaddr*)&address, sizeof address) != 0 || listen(listener, 1) != 0) {
    perror(words[2]);
    return 1;
  }
  puts("waiting for a gateway");
  fflush(stdout);
  for (int line; (line = accept(listener, NULL, NULL)) >= 0;) {
    FILE* in = fdopen(line, "rb");
    FILE* out = fdopen(dup(line), "wb");
    serve(in, out, agent);
    fclose(in);
    fclose(out);
  }
  perror(words[2]);
  return 1;
}
