#pragma once

#include <cstdint>
#include <string>

#include "messages/types/result.hpp"
#include "optimizers/core/data/dataset.hpp"
#include "optimizers/options.hpp"

namespace starling::optimizers {

/// The rows of a table as texts with a class. The text is in the column with the most bytes; an
/// example is its first `length` bytes in UTF-8 and small letters, and zeros behind them.
/// `or_unlabelled`: a table without the label's column gives examples without classes.
///
/// Errors: those of a table's dialect; no such label; a row without a class; more than
///         `classes_max` classes or `elements_max` numbers.
messages::result<dataset, data_error> read_sentences(std::string bytes,
                                                     const starling::dataset::sentences& options,
                                                     bool or_unlabelled = false);

/// The same from its file. Reader 3 holds out a row by a hash of it and the seed, and the others
/// by its position. Errors: also fewer than two classes.
messages::result<data_split, data_error> load_sentences(const starling::dataset::sentences& options,
                                                        std::uint64_t seed);

}  // namespace starling::optimizers
