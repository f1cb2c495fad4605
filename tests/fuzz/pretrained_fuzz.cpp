#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "optimizers/datasets/text/tokenizer_export.hpp"
#include "optimizers/networks/pretrained/gpt2_config.hpp"
#include "optimizers/networks/pretrained/gpt2_weights.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling::optimizers;

/// The bytes are the files of a Hugging Face folder, separated by zeros; the first is also read as
/// a config and as an index. Each gives a value or a reason, and a tokenizer can be written, read
/// back, and given any text. model_file_fuzz.cpp covers the header of the weights.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);  // NOLINT
  tokenizer_files files;
  auto rest = bytes;
  for (const char* name : {"tokenizer.json", "tokenizer_config.json", "vocab.json", "merges.txt",
                           "added_tokens.json", "special_tokens_map.json"}) {
    const auto end = rest.find('\0');
    files[name] = rest.substr(0, end);
    rest = end == std::string_view::npos ? "" : rest.substr(end + 1);
  }
  const auto shape = parse_gpt2_config(files["tokenizer.json"]);
  require(shape ? parse_gpt2_config(gpt2_config_json(*shape, {})).value() == *shape
                : !shape.error().empty());
  const auto shards = parse_weight_index(files["tokenizer.json"]);
  require(shards ? !shards->empty() : !shards.error().empty());

  const auto tokenizer = parse_tokenizer(files);
  require(tokenizer || !tokenizer.error().empty());
  if (!tokenizer || !*tokenizer) return 0;
  const auto tokens = (*tokenizer)->encode(bytes.substr(size / 8 * 7));
  for (const auto token : tokens) require(!(*tokenizer)->text_of(token).empty());
  const auto again = parse_tokenizer(files_of(**tokenizer));
  require(again && (*again)->fingerprint() == (*tokenizer)->fingerprint());
  return 0;
}
