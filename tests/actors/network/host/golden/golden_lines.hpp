#pragma once

#include <doctest/doctest.h>

#include <cstdint>
#include <fstream>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "messages/codec/encode.hpp"
#include "messages/security/octets.hpp"
#include "tests/support/places.hpp"

// What the scripts of this folder wrote, and ours in the same digits.

namespace golden {

/// The digits of each name.
inline std::map<std::string, std::string> lines(const std::string& file) {
  std::ifstream in(support::source_folder() / "tests/actors/network/host/golden" / file);
  std::map<std::string, std::string> all;
  for (std::string name, digits; in >> name >> digits;) all[name] = digits;
  REQUIRE(all.size() >= 9);
  return all;
}

inline std::vector<std::uint8_t> bytes_of(const std::string& digits) {
  std::vector<std::uint8_t> bytes;
  for (std::size_t i = 0; i < digits.size(); i += 2) {
    bytes.push_back(static_cast<std::uint8_t>(std::stoul(digits.substr(i, 2), nullptr, 16)));
  }
  return bytes;
}

template <class Bytes>
std::string hex_of(const Bytes& bytes) {
  return starling::messages::to_hex(std::as_bytes(std::span(bytes)));
}

template <class T>
std::string packed(const T& what) {
  const auto bytes = starling::messages::encode(what);
  REQUIRE(bytes);
  return hex_of(*bytes);
}

}  // namespace golden
