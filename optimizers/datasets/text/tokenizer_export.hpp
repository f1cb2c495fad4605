#pragma once

#include "optimizers/datasets/text/byte_pairs.hpp"
#include "optimizers/datasets/text/tokenizer_files.hpp"

namespace starling::optimizers {

/// Returns tokenizer.json and tokenizer_config.json, in ASCII and without line breaks.
/// `parse_tokenizer` and the transformers library read them.
tokenizer_files files_of(const bpe_tokenizer& tokenizer);

/// Returns a tokenizer that encodes as `words` does. Errors: two tokens have the same bytes.
tokenizer_or_error to_tokenizer(const byte_pairs& words);

}  // namespace starling::optimizers
