#pragma once

#include <cstdint>
#include <filesystem>

#include "messages/types/result.hpp"
#include "optimizers/core/data/dataset.hpp"
#include "optimizers/options.hpp"

namespace starling::optimizers {

/// Where the data are; null where they are drawn, or in more than one place.
const std::filesystem::path* path_of(const starling::dataset::options& options);
/// The same data set elsewhere.
starling::dataset::options at_path(starling::dataset::options options, std::filesystem::path path);

/// The data that `options` name; the seed draws the digits and splits off the test set.
messages::result<data_split, data_error> load(const starling::dataset::options& options,
                                              std::uint64_t seed);

}  // namespace starling::optimizers
