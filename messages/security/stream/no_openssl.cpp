#include "messages/security/stream/aes_ctr.hpp"

namespace starling::messages {

bool aes_ctr_accelerated(const aes_ctr_position& /*from*/, std::span<std::byte> /*out*/) {
  return false;
}

}  // namespace starling::messages
