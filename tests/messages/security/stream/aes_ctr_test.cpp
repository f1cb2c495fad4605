#include "messages/security/stream/aes_ctr.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

#include <doctest/doctest.h>

#include "messages/types/octets.hpp"

using namespace starling::messages;

TEST_CASE("the portable AES gives the output blocks of NIST SP 800-38A, F.5.5") {
  std::array<std::byte, 32> key{};
  REQUIRE(from_hex("603deb1015ca71be2b73aef0857d77811f352c073b6108d72d9810a30914dff4", key));
  std::array<std::byte, 64> out{};
  aes_ctr_portable({.key = key, .nonce = 0xf0f1f2f3f4f5f6f7, .block = 0xf8f9fafbfcfdfeff}, out);
  CHECK(to_hex(out) ==
        "0bdf7df1591716335e9a8b15c860c5025a6e699d536119065433863c8f657b94"
        "1bc12c9c01610d5d0d8bd6a3378eca622956e1c8693536b1bee99c73a31576b6");
}

TEST_CASE("both AES key streams are equal, also where the counter passes 2^32") {
  std::array<std::byte, 32> key{};
  for (std::size_t i = 0; i < key.size(); ++i) key[i] = static_cast<std::byte>(37 * i + 5);
  for (const std::uint64_t block : {0ULL, 0xffff'fff0ULL, 0x1234'ffff'ff00ULL}) {
    for (const std::size_t size : {0U, 1U, 16U, 4096U, 10'001U}) {
      const aes_ctr_position from{.key = key, .nonce = 0x8000'0000'0000'0001, .block = block};
      std::vector<std::byte> portable(size, std::byte{1});
      std::vector<std::byte> accelerated(size, std::byte{2});
      aes_ctr_portable(from, portable);
      if (!aes_ctr_accelerated(from, accelerated)) {
        MESSAGE("skipped: this build has no OpenSSL");
        return;
      }
      CHECK(portable == accelerated);
    }
  }
}
