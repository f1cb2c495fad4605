#pragma once

#include <cstdint>

#include "messages/types/result.hpp"
#include "optimizers/core/data/dataset.hpp"
#include "optimizers/options.hpp"

namespace starling::optimizers {

/// A text, plain or gzipped, cut into pieces that do not overlap: each example has `length` tokens,
/// and the one behind them as its label. `split_text` holds passages out; of a text that is
/// too short for that, or with `by_position`, the last pieces are held out.
///
/// Errors: it or its tokenizer cannot be read; it exceeds 1 GiB, or has fewer than two pieces.
messages::result<data_split, data_error> load_text(const starling::dataset::text& options,
                                                   std::uint64_t seed);

}  // namespace starling::optimizers
