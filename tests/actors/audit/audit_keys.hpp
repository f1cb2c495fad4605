#pragma once

#include <memory>
#include <string>

#include "messages/security/keys.hpp"

namespace audit_keys {

inline std::shared_ptr<const starling::messages::signing_pair> key(unsigned char number) {
  starling::messages::signing_seed seed;
  seed.mutate()[0] = std::byte{number};
  return std::make_shared<const starling::messages::signing_pair>(seed);
}

inline std::string peer(unsigned char number) {
  return starling::messages::to_hex(
      starling::messages::peer_id_of(key(number)->public_key()).bytes());
}

}  // namespace audit_keys
