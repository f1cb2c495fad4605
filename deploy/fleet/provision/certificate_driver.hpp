#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "messages/types/result.hpp"

// Certificates of mutual TLS and their keys, as texts in PEM.

namespace starling::deploy {

/// What a certificate says of its owner.
struct certificate_terms {
  std::string name;                      ///< The common name, 1 … 64 characters.
  std::vector<std::string> addresses{};  ///< IP addresses and DNS names that lead to the owner.
  std::chrono::sys_seconds from;
  std::chrono::sys_seconds until;
  std::vector<std::string>
      permitted{};  ///< An authority vouches for these addresses alone; empty: for any.
};

/// Whoever has the key can let hosts in.
struct certificate_authority {
  std::string certificate;
  std::string key;
};

/// A new key on the curve P-256.
std::string fresh_tls_key();

/// A certificate that signs others, and itself.
/// Errors: a sentence where the key is none, or the terms cannot be written down.
messages::result<std::string, std::string> authority_certificate(const std::string& key,
                                                                 const certificate_terms& terms);

/// A certificate for both sides of a connection, whose owner has `key`. Errors: as above.
messages::result<std::string, std::string> host_certificate(const std::string& key,
                                                            const certificate_terms& terms,
                                                            const certificate_authority& by);

/// The same for an owner of whom only the public key is known, as a SubjectPublicKeyInfo in DER.
messages::result<std::string, std::string> requested_certificate(const std::string& public_key,
                                                                 const certificate_terms& terms,
                                                                 const certificate_authority& by);

/// When a certificate expires. Errors: a sentence where the text holds none.
messages::result<std::chrono::sys_seconds, std::string> expiry(const std::string& certificate);

/// Whether a certificate is for this DNS name or IP address.
bool names_host(const std::string& certificate, const std::string& host);

}  // namespace starling::deploy
