#pragma once

#include <chrono>

#include <sodium/randombytes.h>

#include "messages/types/octets.hpp"

namespace starling::deploy {

/// How long a signed statement holds; the clocks of a standing swarm differ by less.
inline constexpr std::int64_t statement_milliseconds = 60'000;

inline std::int64_t milliseconds_since_1970() {
  return std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds(1);
}

/// 24 hexadecimal digits that nobody can guess.
inline std::string fresh_id() {
  std::array<std::byte, 12> bytes{};
  randombytes_buf(bytes.data(), bytes.size());
  return messages::to_hex(bytes);
}

}  // namespace starling::deploy
