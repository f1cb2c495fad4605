#pragma once

#include <chrono>
#include <string>
#include <vector>

namespace starling::messages {

/// What a host's certificate must certify.
struct certificate_requirements {
  std::string authority;               ///< The CA's certificate in PEM.
  std::string public_key;              ///< SubjectPublicKeyInfo in DER.
  std::vector<std::string> addresses;  ///< IP addresses and DNS names.
  std::chrono::sys_seconds at;
};

/// Whether the authority has signed `certificate`, in PEM, for this key and these addresses, and
/// both certificates are valid at that time. Needs no private key.
[[nodiscard]] bool certificate_meets(const std::string& certificate,
                                     const certificate_requirements& required);

}  // namespace starling::messages
