#pragma once

#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

namespace starling::optimizers {

/// One message of Protocol Buffers, field by field.
/// Format: https://protobuf.dev/programming-guides/encoding/
class protobuf_text {
 public:
  protobuf_text& number(std::uint32_t field, std::int64_t value) {
    tag(field, 0);
    varint(static_cast<std::uint64_t>(value));
    return *this;
  }
  protobuf_text& single(std::uint32_t field, float value) {
    tag(field, 5);
    char bytes[sizeof value];
    std::memcpy(bytes, &value, sizeof value);  // lowest byte first, as all machines here
    bytes_.append(bytes, sizeof value);
    return *this;
  }
  /// Text, raw bytes, or another message.
  protobuf_text& text(std::uint32_t field, std::string_view value) {
    tag(field, 2);
    varint(value.size());
    bytes_ += value;
    return *this;
  }
  protobuf_text& message(std::uint32_t field, const protobuf_text& value) {
    return text(field, value.bytes_);
  }
  [[nodiscard]] const std::string& bytes() const { return bytes_; }

 private:
  void tag(std::uint32_t field, std::uint32_t kind) { varint(field << 3U | kind); }
  void varint(std::uint64_t value) {
    for (; value >= 128; value >>= 7U) bytes_ += static_cast<char>(value | 128U);
    bytes_ += static_cast<char>(value);
  }

  std::string bytes_;
};

}  // namespace starling::optimizers
