#pragma once

// In the package, this header replaces each include of libsodium.

#include "deploy/firmware/library/package/src/starling_agent_config.h"
#include "messages/agent/profile.hpp"

#if STARLING_AGENT_LIBSODIUM

#include <sodium/crypto_aead_chacha20poly1305.h>
#include <sodium/crypto_core_hchacha20.h>
#include <sodium/crypto_scalarmult_curve25519.h>
#include <sodium/crypto_sign_ed25519.h>

#else

static_assert(!starling::messages::STARLING_AGENT_PROFILE.signs,
              "embedded_alloc needs libsodium: set STARLING_AGENT_LIBSODIUM to 1");

// spare_driver.cpp defines these three. They have C++ linkage, so they never replace the functions
// of a libsodium that another part of the program uses.
int crypto_core_hchacha20(unsigned char*, const unsigned char*, const unsigned char*,
                          const unsigned char*);
int crypto_aead_chacha20poly1305_ietf_encrypt_detached(unsigned char*, unsigned char*,
                                                       unsigned long long*, const unsigned char*,
                                                       unsigned long long, const unsigned char*,
                                                       unsigned long long, const unsigned char*,
                                                       const unsigned char*, const unsigned char*);
int crypto_aead_chacha20poly1305_ietf_decrypt_detached(unsigned char*, unsigned char*,
                                                       const unsigned char*, unsigned long long,
                                                       const unsigned char*, const unsigned char*,
                                                       unsigned long long, const unsigned char*,
                                                       const unsigned char*);

// The sources name these, but only embedded_alloc calls them.
inline constexpr unsigned crypto_sign_ed25519_BYTES = 64, crypto_sign_ed25519_SECRETKEYBYTES = 64;
int crypto_scalarmult_curve25519(unsigned char*, const unsigned char*, const unsigned char*);
int crypto_sign_ed25519_seed_keypair(unsigned char*, unsigned char*, const unsigned char*);
int crypto_sign_ed25519_detached(unsigned char*, unsigned long long*, const unsigned char*,
                                 unsigned long long, const unsigned char*);

#endif
