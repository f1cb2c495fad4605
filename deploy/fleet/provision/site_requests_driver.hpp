#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "actors/core/plan/swarm_options.hpp"
#include "deploy/fleet/provision/provision_driver.hpp"
#include "messages/security/certificates/request_driver.hpp"
#include "messages/types/result.hpp"

namespace starling::deploy {

/// `provision` keeps each accepted request under this name in its host's directory, so that a
/// later call creates no keys for that host.
inline constexpr auto stored_request_name = "request.pem";

struct site_request {
  std::filesystem::path file;
  messages::certificate_request content;
};

/// By the name of the host.
using site_requests = std::map<std::string, site_request>;

/// Reads the requests that are given and those stored in the output directory, and checks them
/// against the hosts, each other, and the keys in that directory. Writes nothing.
///
/// Errors: the file, and what is wrong with it.
messages::result<site_requests, std::string> read_site_requests(
    const std::vector<host_options>& hosts, const provision_wishes& options);

}  // namespace starling::deploy
