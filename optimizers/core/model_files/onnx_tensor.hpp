#pragma once

#include <cstdint>
#include <optional>
#include <vector>

namespace starling::optimizers {

struct onnx_file;

/// Element types, with the numbers that onnx.proto gives them.
enum class onnx_element : std::uint8_t {
  float32 = 1,
  uint8 = 2,
  int64 = 7,
  boolean = 9,
  float64 = 11
};

/// Numbers in a shape, row-major. One of the three vectors holds them: `numbers` for float32,
/// `doubles` for float64, and `wholes` for integers and booleans.
struct onnx_tensor {
  std::vector<std::int64_t> shape{};
  std::vector<float> numbers{};
  std::vector<std::int64_t> wholes{};
  bool whole = false;
  std::vector<double> doubles{};
  /// float64, in `doubles`; or boolean or uint8, in `wholes`. None: float32 or int64.
  std::optional<onnx_element> exact{};

  [[nodiscard]] onnx_element element() const {
    return exact.value_or(whole ? onnx_element::int64 : onnx_element::float32);
  }
  [[nodiscard]] std::size_t size() const {
    if (exact == onnx_element::float64) return doubles.size();
    return whole ? wholes.size() : numbers.size();
  }
};

}  // namespace starling::optimizers
