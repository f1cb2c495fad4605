#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "optimizers/datasets/schema/own_table.hpp"
#include "optimizers/datasets/typed/typed_examples.hpp"

// Loads the tables of a training by the reader that the options call for.
// `load_member_tables` is defined here, too.

namespace starling::optimizers {

/// A host's table by each reader that the run may take: both only if `may_change_reader`.
struct site_reading {
  std::optional<own_table> by_names{};
  std::optional<typed_site> typed{};
};

/// `seed`: by which readers 1 and 2 split this table.
messages::result<site_reading, data_error> read_site(std::string name,
                                                     const starling::dataset::csv& options,
                                                     std::uint64_t seed,
                                                     const shared_names& shared = {});

/// Gives examples of readers 1 and 2 their summary and their validation rows.
void complete_untyped(data_split& data, const starling::dataset::csv& options);

/// One table for all nodes.
messages::result<data_split, data_error> load_table(const starling::dataset::csv& options,
                                                    std::uint64_t seed);

}  // namespace starling::optimizers
