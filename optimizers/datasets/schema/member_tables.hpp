#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/core/data/dataset.hpp"
#include "optimizers/core/data/member_paths.hpp"
#include "optimizers/options.hpp"

namespace starling::optimizers {

/// Reads these tables as if no member saw another's rows: each tells its schema, they agree on one,
/// and each makes its own examples. `members` of the result says whose they are; each holds out
/// `test_fraction` of its own rows.
///
/// Errors: as of `load_csv`; members whose tables do not fit together.
messages::result<data_split, data_error> load_member_tables(const std::vector<member_table>& tables,
                                                            const starling::dataset::csv& options,
                                                            std::uint64_t seed,
                                                            bool split_by_file_name = false);

}  // namespace starling::optimizers
