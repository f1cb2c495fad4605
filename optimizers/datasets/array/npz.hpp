#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/core/data/dataset.hpp"
#include "optimizers/datasets/array/stored_array.hpp"
#include "optimizers/options.hpp"

namespace starling::optimizers {

/// Which arrays of an archive are learned from.
struct array_choice {
  std::string inputs;
  std::string labels;
  std::string test_inputs;  ///< Empty: a share of the others is held out.
  std::string test_labels;

  bool operator==(const array_choice&) const = default;
};

/// Finds the arrays by the names that people give them: x, data, images … and y, labels, target …,
/// alone or with train or test before or behind. Errors: which of the two is not there.
messages::result<array_choice, std::string> choose_arrays(const std::vector<std::string>& names);

/// What an archive has to be asked about: its test arrays, else all; or the only array that it has.
struct npz_examples {
  stored_array inputs;
  std::optional<stored_array> labels;
};
messages::result<npz_examples, data_error> read_npz(const std::filesystem::path& path);
/// The same of the arrays that `data.arrays` names, if any.
messages::result<npz_examples, data_error> read_npz(const std::filesystem::path& path,
                                                    const std::vector<std::string>& arrays);

/// Inputs and labels of an .npz file; see `examples_of`.
messages::result<data_split, data_error> load_npz(const starling::dataset::npz& options,
                                                  std::uint64_t seed);

}  // namespace starling::optimizers
