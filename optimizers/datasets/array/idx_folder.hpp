#pragma once

#include <array>
#include <filesystem>

#include "messages/types/result.hpp"
#include "optimizers/core/data/dataset.hpp"

namespace starling::optimizers {

/// Images and labels to learn from, then those to test on.
using idx_files = std::array<std::filesystem::path, 4>;

/// Finds the four files of a set, up to three folders below `place`, as archives and unpackers name
/// them: train-images-idx3-ubyte, train-images.idx3-ubyte, emnist-letters-train-images-idx3-ubyte,
/// each as it is or with .gz; t10k or test.
///
/// Where there are several sets, `place` names one: the folder, with what stands before train.
/// Errors: data_error that says which files belong there, or which sets there are.
messages::result<idx_files, data_error> find_idx_files(const std::filesystem::path& place);

}  // namespace starling::optimizers
