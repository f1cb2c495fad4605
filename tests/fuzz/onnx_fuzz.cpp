#include <cstdint>
#include <stdexcept>
#include <string_view>

#include "optimizers/onnx/format/onnx_file.hpp"

/// Any bytes are a graph or refused with a sentence.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  try {
    (void)starling::optimizers::read_onnx({reinterpret_cast<const char*>(data), size});
  } catch (const std::runtime_error&) {
  }
  return 0;
}
