#pragma once

#include "deploy/server/federation/client/member_driver.hpp"

namespace starling::deploy::federation {

/// Creates a hub's folder. `authority`: another folder for the authority's key, or empty. `ca`:
/// what members trust instead of the hub's own CA: a PEM file or "system"; or empty.
void init_hub(const fs::path& folder, const std::string& address, const fs::path& authority,
              const std::string& ca);

/// Issues the hub's certificate, unless it has one for 30 more days. Returns when it expires.
std::chrono::sys_seconds renew_certificate(const member& hub, std::chrono::sys_seconds now);

/// Returns the ticket. This and `change_roster` need the authority's key.
std::string invite(const member& by, const std::string& name, const std::string& role,
                   std::chrono::days valid_for);
void change_roster(const member& by, const std::function<void(roster&)>& change);

/// Makes a member's folder. It has no roster until the authority has admitted it.
member join(const fs::path& ticket, const fs::path& folder);

/// The hub's side of `join`.
json answer_join(const member& hub, const json& request);

/// Gives a hub that is not served another address, and a new CA for it. `ca`: as for `init_hub`;
/// empty: as it was. Returns the signed notice for the members.
std::string move_hub(const fs::path& folder, const std::string& address, const std::string& ca);
member follow_hub(const fs::path& notice, const fs::path& folder);

}  // namespace starling::deploy::federation
