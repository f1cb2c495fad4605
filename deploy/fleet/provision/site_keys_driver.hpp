#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "messages/security/certificates/request_driver.hpp"
#include "messages/types/result.hpp"

namespace starling::deploy {

/// What `starling request` has left in a site's directory.
struct site_keys {
  messages::certificate_request request;
  std::filesystem::path request_file;
  std::vector<std::filesystem::path> created;  ///< Private key files that are new.
  std::vector<std::filesystem::path> kept;     ///< Private key files that were there before.
};

/// Why `name` cannot be that of a provisioned host; empty if it can.
std::string why_invalid_host_name(const std::string& name);

/// Creates the host key and the TLS key that `directory` lacks, under the names that `start.sh`
/// expects, and writes the request `NAME.csr` there. No key file is ever replaced.
///
/// Errors: an invalid name, or an existing key that cannot be used, before anything is written; a
///         file that cannot be written.
messages::result<site_keys, std::string> create_site_keys(const std::string& name,
                                                          const std::filesystem::path& directory);

}  // namespace starling::deploy
