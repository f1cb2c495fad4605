#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <numeric>
#include <string_view>

#include "optimizers/vectors/text/sentence_settings.hpp"
#include "optimizers/vectors/text/text_embedder.hpp"
#include "optimizers/vectors/text/word_piece.hpp"
#include "tests/fuzz/require.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling::optimizers;

/// The bytes are a text, and also a vocab.txt or tokenizer.json. The text gives a vector of length
/// 1 or a reason, and every token is a line of the vocabulary.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);  // NOLINT
  const auto vector =
      (*load_text_embedder({.dimension = 16, .folds = size % 2 == 0}))->embed(bytes);
  require(vector ? std::abs(std::inner_product(vector->begin(), vector->end(), vector->begin(),
                                               -1.0)) < 1e-5
                 : !vector.error().empty());
  for (const bool uncased : {true, false}) {
    const auto tokenizer = word_piece::read(bytes, {uncased, uncased});
    if (!tokenizer) continue;
    const auto lines = std::ranges::count(bytes, '\n');
    for (const auto token : tokenizer->encode(bytes)) require(token >= 0 && token <= lines);
  }
  if (!bytes.starts_with('{')) return 0;
  static const support::scratch_folder folder;
  folder.write("tokenizer.json", std::string(bytes));
  try {
    require(read_sentence_settings(folder.path() / "model.onnx").tokens_max >= 3);
  } catch (const std::runtime_error& error) {
    require(*error.what() != 0);
  }
  return 0;
}
