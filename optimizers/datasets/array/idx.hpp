#pragma once

#include <filesystem>

#include "messages/types/result.hpp"
#include "optimizers/core/data/dataset.hpp"
#include "optimizers/datasets/array/stored_array.hpp"
#include "optimizers/options.hpp"

namespace starling::optimizers {

/// Reads a file in IDX format, plain or gzipped: any number of dimensions, any of its six types.
messages::result<stored_array, data_error> read_idx_array(const std::filesystem::path& path);

/// Images and labels; a pixel p becomes p / 255.
messages::result<dataset, data_error> read_idx(const std::filesystem::path& images,
                                               const std::filesystem::path& labels);

/// The four files of a folder; see `find_idx_files`.
messages::result<data_split, data_error> load_idx(const starling::dataset::idx& options);

}  // namespace starling::optimizers
