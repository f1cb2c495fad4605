#include "messages/text/base64.hpp"

#include <sodium/utils.h>

namespace starling::messages {

std::string encode_base64(std::span<const std::byte> bytes, base64_variant variant) {
  const int alphabet = variant == base64_variant::url ? sodium_base64_VARIANT_URLSAFE_NO_PADDING
                                                      : sodium_base64_VARIANT_ORIGINAL;
  std::string text(sodium_base64_encoded_len(bytes.size(), alphabet), '\0');
  if (!bytes.empty()) {
    sodium_bin2base64(text.data(), text.size(),
                      reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(), alphabet);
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
