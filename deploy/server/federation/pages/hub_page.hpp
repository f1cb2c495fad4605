#pragma once

#include "deploy/server/federation/pages/controls.hpp"

namespace starling::deploy::federation {

// The three views of a hub's page.

struct hub_overview {
  url_query filters;
  json runs;
  std::string older;  ///< The run before which the next page begins; empty: there is none.
  std::vector<std::pair<std::string, curve_points>> curves;
  json projects;
  json sites;
};

page_parts overview_page(const hub_overview& shown);
page_parts run_page(const known_run& run);
page_parts comparison_page(const std::vector<known_run>& runs);

}  // namespace starling::deploy::federation
