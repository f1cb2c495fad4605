#pragma once

#include <map>

#include "deploy/server/federation/plan/site_file.hpp"

namespace starling::deploy::federation {

/// The metadata of a native model that a plan evaluates or starts from.
using submitted_notes = std::map<std::string, std::string>;

/// The columns that the model reads. A warning may name them, since the researcher has the model.
names columns_of_model(const submitted_notes& notes);
/// The same without the column that only groups its rows.
names inputs_of_model(const submitted_notes& notes);

/// Rejects a typed schema that would read what the site's policy or the plan does not show.
///
/// Throws: std::invalid_argument.
void review_schema(const run_plan& plan, const submitted_notes& notes, const site_dataset& data);

}  // namespace starling::deploy::federation
