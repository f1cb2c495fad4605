#pragma once

#include <span>
#include <string>
#include <vector>

#include "messages/types/run_cause.hpp"
#include "optimizers/datasets/typed/column_claims.hpp"

// Remarks on the profiles. They quote nothing that a site has not told the others.

namespace starling::optimizers {

/// Where a site's column seems to mean something else than the others'. `claims`: those of which
/// `schema` was made.
void note_differences(std::span<const column_claims> claims, const typed_schema& schema,
                      const starling::dataset::csv& options, std::vector<std::string>& remarks,
                      attributions& causes);

/// What these sites have, or the options ask for, that the inherited `options.schema` does not.
void note_departures(std::span<const site_profile> sites, const starling::dataset::csv& options,
                     std::vector<std::string>& remarks, attributions& causes);

}  // namespace starling::optimizers
