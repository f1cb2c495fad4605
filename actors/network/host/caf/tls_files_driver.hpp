#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "actors/network/host/settings/host_settings.hpp"

namespace starling::actors {

/// The three files of mutual TLS, in PEM.
struct tls_paths {
  std::filesystem::path certificate;
  std::filesystem::path key;
  std::filesystem::path authority;
};

/// What a host needs its certificate for.
struct tls_duties {
  bool listens = true;
  bool connects = true;
  std::vector<std::string> names{};  ///< By which others look for it over wss, and must find it.
};

enum class tls_file : unsigned char { certificate, key, authority };

struct tls_fault {
  tls_file which;
  std::string why;  ///< One sentence that begins with the path.
};

/// Loads the files as each connection will, and looks whether the other hosts can believe them: key
/// and certificate fit, the authority has signed, nothing has expired. Nobody is asked for a
/// passphrase. None: they will do.
std::optional<tls_fault> find_tls_fault(const tls_paths& files, const tls_duties& duties);
/// The same for what a host of this swarm has been given and is to do; none without TLS.
std::optional<tls_fault> find_tls_fault(const host_settings& settings, const hosts_options& hosts,
                                        const residence& home);

/// When the first certificate of a PEM file expires, in Unix time; 0 if it cannot be read.
std::uint64_t certificate_expiry(const std::filesystem::path& file);

}  // namespace starling::actors
