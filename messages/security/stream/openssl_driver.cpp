#include <algorithm>
#include <array>
#include <memory>

#include <openssl/err.h>
#include <openssl/evp.h>

#include "messages/security/octets.hpp"
#include "messages/security/stream/aes_ctr.hpp"

namespace starling::messages {
namespace {

/// Looks the cipher up once, because each lookup takes a lock. Null if no provider has it.
const EVP_CIPHER* openssl_aes_ctr() {
  static const EVP_CIPHER* const cipher = [] {
    ERR_set_mark();  // A failure must not stay in the queue that TLS code reads.
    const EVP_CIPHER* found = EVP_CIPHER_fetch(nullptr, "AES-256-CTR", nullptr);
    ERR_pop_to_mark();
    return found;
  }();
  return cipher;
}

}  // namespace

bool aes_ctr_accelerated(const aes_ctr_position& from, std::span<std::byte> out) {
  static constexpr std::array<unsigned char, 4096> zeros{};
  const auto counter = aes_counter_block(from.nonce, from.block);
  const std::unique_ptr<EVP_CIPHER_CTX, decltype(&EVP_CIPHER_CTX_free)> context(
      EVP_CIPHER_CTX_new(), EVP_CIPHER_CTX_free);
  if (!context || openssl_aes_ctr() == nullptr ||
      EVP_EncryptInit_ex(context.get(), openssl_aes_ctr(), nullptr, sodium_bytes(from.key),
                         sodium_bytes(counter)) != 1) {
    return false;
  }
  while (!out.empty()) {
    const std::size_t size = std::min(out.size(), zeros.size());
    const int wanted = static_cast<int>(size);
    int written = 0;
    if (EVP_EncryptUpdate(context.get(), sodium_output(out), &written, zeros.data(), wanted) != 1 ||
        written != wanted) {
      return false;
    }
    out = out.subspan(size);
  }
  return true;
}

}  // namespace starling::messages
