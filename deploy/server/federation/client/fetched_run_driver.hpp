#pragma once

#include "deploy/server/federation/client/member_driver.hpp"
#include "deploy/server/federation/plan/run_details.hpp"

namespace starling::deploy::federation {

// The folder that `fetch` writes.

inline constexpr const char* fetched_index = "federation.json";

/// Adds the derived files and the signed index to the downloaded ones.
void complete_fetched(const member& self, const known_run& run, const fs::path& folder);

/// Checks the signatures of the index, which becomes `state`, and not the files.
known_run read_fetched(const fs::path& folder);

/// Checks the folder offline. `signer`: the researcher or a site; empty: anyone.
json verify_fetched(const fs::path& folder, const std::string& signer);

/// See `cosigner_check`.
names cosigners_of(const run_plan& plan, const json& record);

}  // namespace starling::deploy::federation
