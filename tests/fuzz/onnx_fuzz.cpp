#include <cstdint>
#include <stdexcept>
#include <string_view>

#include "optimizers/onnx/format/onnx_file.hpp"

/// Any bytes are a graph or refused with a sentence.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace starling::optimizers;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  try {
    (void)read_onnx(bytes);
  } catch (const std::runtime_error&) {
  }
  try {
    (void)write_onnx(read_onnx_exact(bytes));
  } catch (const std::runtime_error&) {
  }
  try {
    (void)read_onnx_outline(bytes, {});
  } catch (const std::runtime_error&) {
  }
  return 0;
}
