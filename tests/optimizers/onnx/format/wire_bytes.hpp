#pragma once

#include <string>

namespace support {

/// A length-delimited field of Protocol Buffers, for numbers below 16 and fewer than 128 bytes.
inline std::string field(int number, const std::string& bytes) {
  return std::string{static_cast<char>(number * 8 + 2), static_cast<char>(bytes.size())} + bytes;
}

}  // namespace support
