#include "actors/audit/encryption/sealed_records.hpp"

#include <nlohmann/json.hpp>

#include "messages/text/base64.hpp"

namespace starling::actors {

namespace {

using messages::sealed_file_refusal;

constexpr std::size_t stream_number_size = 8;

std::string stream_number(std::uint64_t value) {
  std::string bytes(stream_number_size, '\0');
  for (std::size_t i = 0; i < bytes.size(); ++i) bytes[i] = static_cast<char>(value >> (8 * i));
  return bytes;
}

/// Requires: at least `stream_number_size` bytes.
std::uint64_t read_stream_number(std::string_view bytes) {
  std::uint64_t value = 0;
  for (std::size_t i = stream_number_size; i-- > 0;) {
    value = value << 8U | static_cast<unsigned char>(bytes[i]);
  }
  return value;
}

}  // namespace

log_record seal_record(const log_record& record, const file_cipher& cipher) {
  if (record.type == "retention") return record;
  nlohmann::ordered_json out;
  if (record.type == "result") {
    const auto result = nlohmann::ordered_json::parse(record.content);
    out["succeeded"] = result.at("succeeded");
    out["files"] = result.at("files");
  }
  out["sealed"] = messages::encode_base64(messages::text_bytes(cipher.seal(record.content)));
  return {record.type, out.dump()};
}

opened_bytes open_log_line(std::string_view line, const file_cipher& cipher) {
  // Quotes inside JSON strings are escaped, so these can only be members.
  constexpr std::string_view sealed_member = R"(,"sealed":")";
  constexpr std::string_view salt_member = R"("salt":")";
  const auto sealed_at = line.rfind(sealed_member);
  if (sealed_at == std::string_view::npos) return messages::failure{sealed_file_refusal::unsealed};
  const auto salt_at = line.find(salt_member);
  const auto head_end = salt_at < sealed_at ? line.find(',', salt_at) : std::string_view::npos;
  auto encoded = line.substr(sealed_at + sealed_member.size());
  if (head_end == std::string_view::npos || !encoded.ends_with("\"}")) {
    return messages::failure{sealed_file_refusal::damaged};
  }
  encoded.remove_suffix(2);
  const auto content = cipher.open(messages::decode_base64(encoded).value_or(""));
  if (content && content->starts_with('{')) {
    return std::string(line.substr(0, head_end + 1)).append(*content, 1);
  }
  const bool other_key = !content && content.error() == sealed_file_refusal::wrong_key;
  return messages::failure{other_key ? content.error() : sealed_file_refusal::damaged};
}

std::string sealed_stream_entry(std::uint64_t index, std::string_view message,
                                const file_cipher& cipher) {
  const auto sealed = cipher.seal(stream_number(index).append(message));
  return stream_number(sealed.size()) + sealed;
}

messages::result<opened_stream, sealed_file_refusal> open_sealed_stream(std::string_view stream,
                                                                        const file_cipher& cipher) {
  if (!stream.starts_with(sealed_stream_begin)) {
    return messages::failure{sealed_file_refusal::unsealed};
  }
  stream.remove_prefix(sealed_stream_begin.size());
  opened_stream out;
  for (std::uint64_t index = 0; stream.size() >= stream_number_size; ++index) {
    const auto size = read_stream_number(stream);
    if (size > stream.size() - stream_number_size) break;
    const auto entry = cipher.open(stream.substr(stream_number_size, size));
    if (!entry && index == 0 && entry.error() == sealed_file_refusal::wrong_key) {
      return messages::failure{entry.error()};
    }
    if (!entry || !entry->starts_with(stream_number(index))) {
      return messages::failure{sealed_file_refusal::damaged};
    }
    out.content.append(*entry, stream_number_size);
    stream.remove_prefix(stream_number_size + size);
  }
  out.torn = !stream.empty();
  return out;
}

}  // namespace starling::actors
