#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/core/data/dataset.hpp"
#include "optimizers/datasets/schema/agree.hpp"
#include "optimizers/options.hpp"

namespace starling::optimizers {

/// One member's table, as it stands without the others'.
struct own_table {
  std::string bytes;  ///< Unpacked.
  starling::dataset::csv options{};
  std::uint64_t seed = 0;  ///< Says which rows are held out.
  member_schema told;
  std::vector<std::string> remarks;
  bool ends_in_total = false;  ///< The last row adds up the others and is no example.
  attributions causes{};       ///< Of the remarks that say how it differs from a dictionary.
};

/// Reads the table at `options.path` as if there were no other. `name`: of the member, for people.
///
/// Errors: as of `load_csv`.
messages::result<own_table, data_error> read_own_table(std::string name,
                                                       const starling::dataset::csv& options,
                                                       std::uint64_t seed,
                                                       const shared_names& shared = {});

/// Examples of these members, one after the other, as all of them have agreed. `members` of the
/// result says whose they are; each holds out `test_fraction` of its own rows.
///
/// Errors: a table that does not have what was agreed on.
messages::result<data_split, data_error> fit_own_tables(std::vector<own_table> tables,
                                                        joint_schema joint);

}  // namespace starling::optimizers
