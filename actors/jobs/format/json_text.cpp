#include "actors/jobs/format/json_text.hpp"

#include <array>
#include <cstdint>
#include <memory>
#include <utility>

#include <openssl/evp.h>

#include "messages/types/octets.hpp"

namespace starling::actors {

namespace {

const unsigned char* unsigned_bytes(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

std::string dumped(const json_value& value) {
  return value.dump(-1, ' ', false, json_value::error_handler_t::replace);
}

/// nlohmann decodes every byte as UTF-8, and nearly all strings of a job are printable ASCII.
void append_quoted(const std::string& content, std::string& text) {
  std::uint8_t unprintable = 0;  // no early exit, so that the loop is vectorised
  for (const unsigned char c : content) unprintable |= (c < 0x20) | (c >= 0x7f);
  if (unprintable != 0) {
    text += dumped(content);
    return;
  }
  text += '"';
  auto rest = content.begin();
  for (auto at = rest; at != content.end(); ++at) {
    if (*at != '"' && *at != '\\') continue;
    text.append(std::to_address(rest), std::to_address(at)).push_back('\\');
    rest = at;
  }
  text.append(std::to_address(rest), std::to_address(content.end())).push_back('"');
}

/// The same text as `dumped` gives.
void append_json(const json_value& value, std::string& text) {
  if (value.is_string()) {
    append_quoted(value.get_ref<const std::string&>(), text);
  } else if (value.is_number_unsigned()) {
    text += std::to_string(value.get<std::uint64_t>());
  } else if (value.is_number_integer()) {
    text += std::to_string(value.get<std::int64_t>());
  } else if (value.is_object() && !value.empty()) {
    char separator = '{';
    for (const auto& [key, member] : value.get_ref<const json_value::object_t&>()) {
      text += std::exchange(separator, ',');
      append_quoted(key, text);
      text += ':';
      append_json(member, text);
    }
    text += '}';
  } else {
    text += dumped(value);
  }
}

}  // namespace

std::string as_text(const json_value& value) {
  std::string text;
  append_json(value, text);
  return text;
}

std::string to_base64(std::string_view bytes) {
  std::string text((bytes.size() + 2) / 3 * 4, '\0');
  EVP_EncodeBlock(reinterpret_cast<unsigned char*>(text.data()), unsigned_bytes(bytes),
                  static_cast<int>(bytes.size()));
  return text;
}

std::string from_base64(std::string_view text) {
  const std::unique_ptr<EVP_ENCODE_CTX, void (*)(EVP_ENCODE_CTX*)> state(EVP_ENCODE_CTX_new(),
                                                                         EVP_ENCODE_CTX_free);
  std::string bytes(text.size(), '\0');
  auto* to = reinterpret_cast<unsigned char*>(bytes.data());
  int size = 0, more = 0;
  EVP_DecodeInit(state.get());
  // To OpenSSL a dash is the end.
  if (text.find('-') != text.npos ||
      EVP_DecodeUpdate(state.get(), to, &size, unsigned_bytes(text),
                       static_cast<int>(text.size())) < 0 ||
      EVP_DecodeFinal(state.get(), to + size, &more) < 0) {
    throw job_error(job_fault::malformed,
                    "this is not base64 (accepted: A-Z, a-z, 0-9, + and /, padded with =)");
  }
  bytes.resize(size + more);
  return bytes;
}

std::string sha256(std::string_view bytes) {
  // Looking the algorithm up takes longer than hashing a short text.
  static const EVP_MD* const algorithm = EVP_MD_fetch(nullptr, "SHA256", nullptr);
  std::array<std::byte, 32> digest{};
  if (EVP_Digest(bytes.data(), bytes.size(), reinterpret_cast<unsigned char*>(digest.data()),
                 nullptr, algorithm, nullptr) != 1) {
    throw job_error(job_fault::failed, "OpenSSL cannot compute SHA-256");
  }
  return messages::to_hex(digest);
}

}  // namespace starling::actors
