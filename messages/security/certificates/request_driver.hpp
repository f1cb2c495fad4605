#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "messages/security/keys.hpp"
#include "messages/types/result.hpp"

// A PKCS#10 request (RFC 2986) that also carries a peer id. The TLS key signs the request, and the
// host key signs the name and both public keys, so neither key can be claimed by someone else or
// moved to another name.

namespace starling::messages {

inline constexpr std::size_t request_bytes_max = std::size_t{64} << 10U;
inline constexpr std::size_t request_name_bytes_max = 64;

/// What a request proves. Everything else in it is ignored.
struct certificate_request {
  std::string name;
  peer_id peer;
  std::string tls_public_key;  ///< SubjectPublicKeyInfo in DER. A key has only one encoding.
  std::string fingerprint;     ///< Depends on the name and the two public keys alone.
  std::string pem;             ///< The request, without any text that surrounded it.
};

/// Returns the request of the host `name` in PEM. `tls_key` is a private key in PEM.
///
/// Errors: the name is empty, too long or not printable; `tls_key` is not a P-256 key.
result<std::string, std::string> write_certificate_request(const std::string& name,
                                                           const signing_pair& host_key,
                                                           std::string_view tls_key);

/// Reads one request in PEM and verifies both signatures. Surrounding text, any line ends,
/// indentation, e-mail quoting and UTF-16 are accepted.
///
/// Errors: what is wrong and what is accepted. A text with a private key is always rejected.
result<certificate_request, std::string> read_certificate_request(std::string_view text);

/// Returns the public half of a private key in PEM, encoded like `tls_public_key`.
///
/// Errors: there is no unencrypted private key, or it is not a P-256 key.
result<std::string, std::string> tls_public_key_of(std::string_view tls_key);

/// The error for a file of more than `request_bytes_max` bytes.
std::string request_too_large(std::size_t bytes);

}  // namespace starling::messages
