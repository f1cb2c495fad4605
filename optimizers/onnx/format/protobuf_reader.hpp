#pragma once

#include <cstdint>
#include <cstring>
#include <optional>
#include <stdexcept>
#include <string_view>

namespace starling::optimizers {

/// The fields of one message of Protocol Buffers, one after the other.
class protobuf_reader {
 public:
  struct field {
    std::uint32_t number = 0;
    std::uint64_t value = 0;   ///< A whole number, or the bits of a float or double.
    std::string_view bytes{};  ///< Text, another message, or many numbers.
    bool holds_bytes = false;
    std::uint32_t width = 0;  ///< Of a float 4, of a double 8, else 0.
  };

  explicit protobuf_reader(std::string_view bytes) : left_(bytes) {}

  /// None at the end. Throws: std::runtime_error where the message is cut or is none.
  std::optional<field> next() {
    if (left_.empty()) return std::nullopt;
    const auto tag = varint();
    field out{.number = static_cast<std::uint32_t>(tag >> 3U)};
    switch (tag & 7U) {
      case 0:
        out.value = varint();
        break;
      case 1:
        out.width = 8;
        break;
      case 2:
        out.bytes = take(varint());
        out.holds_bytes = true;
        break;
      case 5:
        out.width = 4;
        break;
      default:
        throw std::runtime_error("it is no message of Protocol Buffers");
    }
    if (out.width > 0) std::memcpy(&out.value, take(out.width).data(), out.width);
    return out;
  }
  /// For packed numbers.
  [[nodiscard]] bool at_end() const { return left_.empty(); }
  std::uint64_t varint() {
    std::uint64_t out = 0;
    for (std::uint32_t shift = 0; shift < 64; shift += 7) {
      const auto byte = static_cast<unsigned char>(take(1).front());
      out |= static_cast<std::uint64_t>(byte & 127U) << shift;
      if (byte < 128) return out;
    }
    throw std::runtime_error("it is no message of Protocol Buffers");
  }

 private:
  std::string_view take(std::uint64_t count) {
    if (count > left_.size()) throw std::runtime_error("it is cut");
    const auto out = left_.substr(0, static_cast<std::size_t>(count));
    left_.remove_prefix(out.size());
    return out;
  }

  std::string_view left_;
};

}  // namespace starling::optimizers
