#pragma once

#include <filesystem>
#include <string>

#include "optimizers/vectors/text/word_piece.hpp"

namespace starling::optimizers {

/// What the files of a sentence-transformers folder specify.
struct sentence_settings {
  word_piece::options tokenizer{};
  std::size_t tokens_max = 512;
  std::string vocabulary{};  ///< One token per line.
  /// Not empty: why the mean over the tokens is not this model's vector.
  std::string pooling_error{};
};

/// Reads the files that belong to an ONNX file.
/// Throws: std::runtime_error, which names the file and the setting that cannot be applied.
sentence_settings read_sentence_settings(const std::filesystem::path& model_file);

}  // namespace starling::optimizers
