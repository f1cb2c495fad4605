#pragma once

#include "messages/types/result.hpp"
#include "optimizers/core/data/dataset.hpp"
#include "optimizers/options.hpp"

namespace starling::optimizers {

/// A text, plain or gzipped, cut into pieces that do not overlap: each example has `length` tokens,
/// and the one behind them as its label. The last pieces are held out.
///
/// Errors: it or its tokenizer cannot be read; it exceeds 1 GiB, or has fewer than two pieces.
messages::result<data_split, data_error> load_text(const starling::dataset::text& options);

}  // namespace starling::optimizers
