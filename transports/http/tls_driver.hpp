#pragma once

#include <memory>
#include <string>

// The arguments are PEM files. Both functions throw std::runtime_error.

namespace starling::transports {

struct tls_context;

std::shared_ptr<tls_context> https_server_context(const std::string& certificate,
                                                  const std::string& key);
/// Without an authority, the client trusts those of the system.
std::shared_ptr<tls_context> https_client_context(const std::string& authority);

}  // namespace starling::transports
