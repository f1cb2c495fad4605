#include "deploy/firmware/crypto/spare_cipher.hpp"

#include <doctest/doctest.h>
#include <sodium.h>

#include <vector>

#include "messages/types/random.hpp"

TEST_CASE("the spare cipher gives libsodium's bytes") {
  namespace spare = starling::spare_cipher;
  starling::messages::random_source random(1);
  const auto bytes = [&](std::size_t size) {
    std::vector<unsigned char> all(size);
    for (auto& b : all) b = static_cast<unsigned char>(random());
    return all;
  };
  for (std::size_t turn = 0; turn < 5000; ++turn) {
    const auto key = bytes(32), nonce = bytes(16);
    auto ours = bytes(1 + turn % 1100);
    if (turn % 3 == 0) {  // all bits of the cipher text are set: the longest carries
      std::ranges::fill(ours, 255);
      spare::chacha20(ours, 1, nonce.data(), key.data());
    }
    auto theirs = ours;
    std::array<unsigned char, 16> tag{};
    crypto_aead_chacha20poly1305_ietf_encrypt_detached(theirs.data(), tag.data(), nullptr,
                                                       ours.data(), ours.size(), nullptr, 0,
                                                       nullptr, nonce.data(), key.data());
    spare::chacha20(ours, 1, nonce.data(), key.data());
    REQUIRE(ours == theirs);
    REQUIRE(spare::tag_of(ours, nonce.data(), key.data()) == tag);
    crypto_aead_chacha20poly1305_ietf_encrypt_detached(theirs.data(), tag.data(), nullptr,
                                                       theirs.data(), 0, ours.data(), ours.size(),
                                                       nullptr, nonce.data(), key.data());
    REQUIRE(spare::tag_of({}, nonce.data(), key.data(), ours) == tag);
    ours = theirs = key;
    spare::hchacha20(ours.data(), nonce.data(), key.data());
    crypto_core_hchacha20(theirs.data(), nonce.data(), key.data(), nullptr);
    REQUIRE(ours == theirs);
  }
}
