#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/core/data/dataset.hpp"
#include "optimizers/datasets/schema/agree.hpp"
#include "optimizers/options.hpp"

namespace starling::optimizers {

/// One member's pictures or arrays, as they stand without the others'. Columns have no names here.
struct own_examples {
  data_split examples;
  member_schema told;  ///< The classes, but those with fewer than `told_rows_min` examples.
};

/// Reads what is at `options.path` as if there were no others. `name`: of the member.
/// `verbatim`: as of `dataset::csv`.
///
/// Errors: as of `load`; the scale follows from the numbers themselves, which others do not see.
messages::result<own_examples, data_error> read_own_examples(
    std::string name, const starling::dataset::options& options, std::uint64_t seed,
    bool verbatim = false, std::size_t smallest_cell = 0, const shared_names& shared = {});

/// The examples of these members, one after the other, with the classes that all have agreed on:
/// those of others are left out. `members` of the result says whose they are.
data_split join_own_examples(std::vector<own_examples> all, const joint_schema& joint);

}  // namespace starling::optimizers
