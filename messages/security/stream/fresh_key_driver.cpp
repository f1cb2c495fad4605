#include "messages/security/stream/fresh_key_driver.hpp"

#include <cstdlib>

#include <sodium/core.h>
#include <sodium/randombytes.h>

namespace starling::messages {

stream_key fresh_stream_key() {
  if (sodium_init() < 0) std::abort();
  stream_key key;
  randombytes_buf(key.mutate().data(), stream_key::size);
  return key;
}

}  // namespace starling::messages
