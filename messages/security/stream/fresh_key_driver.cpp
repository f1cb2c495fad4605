#include "messages/security/stream/fresh_key_driver.hpp"

#include <sodium/core.h>
#include <sodium/randombytes.h>

#include "messages/assertion.hpp"

namespace starling::messages {

stream_key fresh_stream_key() {
  STARLING_ASSERT(sodium_init() >= 0, "libsodium cannot be used here");
  stream_key key;
  randombytes_buf(key.mutate().data(), stream_key::size);
  return key;
}

}  // namespace starling::messages
