#pragma once

#include "deploy/server/api/web_server_driver.hpp"
#include "deploy/server/federation/site/site_driver.hpp"

namespace starling::deploy::federation {

/// For the site's token, and for those of its stewards. Both arguments must outlive the routes.
std::vector<http_route> steward_routes(const member& self, site& served);

}  // namespace starling::deploy::federation
