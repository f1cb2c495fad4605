#include <cstdint>
#include <string_view>

#include "optimizers/core/model_files/checkpoint_files.hpp"
#include "optimizers/core/model_files/safetensors.hpp"
#include "optimizers/inference/inputs/held_out_rows.hpp"
#include "optimizers/inference/model/model_notes.hpp"
#include "optimizers/inference/model/site_mappings.hpp"
#include "tests/fuzz/require.hpp"

/// Any bytes are a model file with metadata, a record of held-out rows, the sites' mappings or a
/// checkpoint with files, or are rejected.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace starling::optimizers;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  if (const auto file = from_safetensors(bytes)) (void)read_model_notes(file->metadata, 2);
  (void)held_out_splits_from_json(bytes);
  (void)parse_site_mappings(bytes);
  if (const auto files = parse_embedded_files(bytes, size)) {
    for (const auto& [name, file] : *files)
      require(file.offset <= size && file.size <= size - file.offset);
  }
  return 0;
}
