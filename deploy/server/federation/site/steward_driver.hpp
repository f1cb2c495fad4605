#pragma once

#include "deploy/server/federation/client/member_driver.hpp"
#include "deploy/server/federation/plan/site_file.hpp"

namespace starling::deploy::federation {

// What a site's data steward does. It works on the folder, whether or not the site is served.

site_file read_site_file(const member& self);
/// With the privacy that the ledgers record.
site_offer offer_of(const member& self, const site_file& file);

/// The runs that wait for a decision, as the site has last seen them.
json pending_runs(const member& self);

/// Returns once the decision is on the disk. A denial also stops a run that has begun.
void decide(const member& self, const std::string& run, bool approve, const std::string& reason);

struct site_finding {
  std::string subject;
  std::string text;
  std::string remedy{};  ///< Empty: it is in order.
};

std::vector<site_finding> check_site(const member& self);

}  // namespace starling::deploy::federation
