// The functions of libsodium that `agent_session` calls, as it calls them: in place.

#include <sodium/crypto_aead_chacha20poly1305.h>
#include <sodium/crypto_core_hchacha20.h>

#include "deploy/firmware/crypto/spare_cipher.hpp"

namespace spare = starling::spare_cipher;
using input = const unsigned char*;
using output = unsigned char*;
using length = unsigned long long;

int crypto_core_hchacha20(output out, input in, input key, input) {
  spare::hchacha20(out, in, key);
  return 0;
}

int crypto_aead_chacha20poly1305_ietf_encrypt_detached(output bytes, output tag, length*, input,
                                                       length size, input data, length data_size,
                                                       input, input nonce, input key) {
  const std::span text(bytes, static_cast<std::size_t>(size));
  spare::chacha20(text, 1, nonce, key);
  std::ranges::copy(spare::tag_of(text, nonce, key, {data, static_cast<std::size_t>(data_size)}),
                    tag);
  return 0;
}

int crypto_aead_chacha20poly1305_ietf_decrypt_detached(output bytes, output, input, length size,
                                                       input tag, input data, length data_size,
                                                       input nonce, input key) {
  const std::span text(bytes, static_cast<std::size_t>(size));
  volatile int differs = 0;
  for (const unsigned char right :
       spare::tag_of(text, nonce, key, {data, static_cast<std::size_t>(data_size)}))
    differs = differs | (right ^ *tag++);
  if (differs != 0) return -1;
  spare::chacha20(text, 1, nonce, key);
  return 0;
}
