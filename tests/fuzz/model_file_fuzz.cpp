#include <cstdint>
#include <string_view>

#include "optimizers/core/model_files/safetensors.hpp"
#include "optimizers/inference/inputs/held_out_rows.hpp"
#include "optimizers/inference/model/model_notes.hpp"

/// Any bytes are a model file with metadata, or a record of held-out rows, or are rejected.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace starling::optimizers;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  if (const auto file = from_safetensors(bytes)) (void)read_model_notes(file->metadata, 2);
  (void)held_out_splits_from_json(bytes);
  return 0;
}
