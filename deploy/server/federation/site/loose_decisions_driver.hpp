#pragma once

#include "actors/federation/site/site_decisions.hpp"
#include "deploy/server/federation/client/member_driver.hpp"

namespace starling::deploy::federation {

// Up to release 0.4.0, a site's decisions were files in `approved`, `denied` and `stewards`.

/// The entry that takes them into the record. Throws if one cannot be read.
json migration_entry(const member& self);
/// Once that entry is on the disk.
void remove_loose_decisions(const member& self);

}  // namespace starling::deploy::federation
