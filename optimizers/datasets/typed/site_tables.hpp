#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "optimizers/datasets/schema/own_table.hpp"
#include "optimizers/datasets/typed/typed_examples.hpp"

// Loads the tables of a training by the reader that the options, or else the tables, call for.
// `load_member_tables` is defined here, too.

namespace starling::optimizers {

/// A site's table by each reader that the run may take. It has at least one of them.
struct site_reading {
  std::optional<own_table> by_names{};
  std::optional<typed_site> typed{};
};

/// `seed`: by which readers 1 and 2 split this table.
messages::result<site_reading, data_error> read_site(std::string name,
                                                     const starling::dataset::csv& options,
                                                     std::uint64_t seed,
                                                     const shared_names& shared = {});

/// The schema, if the run takes reader 3. `profiles`: of all sites, or empty where one has none.
/// `is_required`: some site cannot be read otherwise.
messages::result<std::optional<decided_schema>, std::string> choose_schema(
    std::span<const site_profile> profiles, bool is_required, const starling::dataset::csv& options,
    std::uint64_t seed);

/// Gives examples of readers 1 and 2 their summary and their validation rows.
void complete_untyped(data_split& data, const starling::dataset::csv& options);

/// One table for all nodes.
messages::result<data_split, data_error> load_table(const starling::dataset::csv& options,
                                                    std::uint64_t seed);

}  // namespace starling::optimizers
