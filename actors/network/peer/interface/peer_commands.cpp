#include "actors/network/peer/interface/peer_commands.hpp"

#include <sodium/crypto_hash_sha256.h>

namespace starling::actors {

messages::content_id content_id_of(std::span<const std::byte> bytes) {
  messages::content_id id;
  crypto_hash_sha256(messages::sodium_output(id.value), messages::sodium_bytes(bytes),
                     bytes.size());
  return id;
}

}  // namespace starling::actors
