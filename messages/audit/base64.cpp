#include "messages/audit/base64.hpp"

#include <sodium/utils.h>

#include "messages/security/octets.hpp"

namespace starling::messages {

std::string encode_base64(std::span<const std::byte> bytes) {
  std::string text(sodium_base64_encoded_len(bytes.size(), sodium_base64_VARIANT_ORIGINAL), '\0');
  if (!bytes.empty()) {
    sodium_bin2base64(text.data(), text.size(), sodium_bytes(bytes), bytes.size(),
                      sodium_base64_VARIANT_ORIGINAL);
  }
  text.pop_back();  // the terminating zero
  return text;
}

std::optional<std::string> decode_base64(std::string_view text) {
  if (text.empty()) return std::string();
  std::string bytes(text.size() / 4 * 3 + 3, '\0');
  std::size_t size = 0;
  if (sodium_base642bin(reinterpret_cast<unsigned char*>(bytes.data()), bytes.size(), text.data(),
                        text.size(), nullptr, &size, nullptr,
                        sodium_base64_VARIANT_ORIGINAL) != 0) {
    return std::nullopt;
  }
  bytes.resize(size);
  if (encode_base64(text_bytes(bytes)) != text) return std::nullopt;
  return bytes;
}

}  // namespace starling::messages
