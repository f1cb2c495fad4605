#pragma once

#include <optional>
#include <string>
#include <vector>

#include "optimizers/datasets/typed/decide_schema.hpp"
#include "optimizers/datasets/typed/typed_table.hpp"

namespace starling::optimizers {

/// One site's table between its profile and the schema.
struct typed_site {
  typed_table table;
  site_profile told;
};

/// `name`: of the site; empty: the table is the only one. `bytes`: as for `typed_table::open`.
messages::result<typed_site, data_error> read_typed_site(std::string name,
                                                         const starling::dataset::csv& options,
                                                         std::optional<std::string> bytes = {});

/// The examples of these sites, one after the other. Each site's are in the order of their hashes,
/// so the order of its rows does not matter.
///
/// Errors: a table that does not fit the schema, or has no row to learn from.
messages::result<data_split, data_error> make_typed_examples(std::vector<typed_site> sites,
                                                             decided_schema decided);

}  // namespace starling::optimizers
