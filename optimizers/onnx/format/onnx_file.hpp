#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace starling::optimizers {

/// Numbers in a shape, row-major. Real ones are computed with as float32; whole ones hold places,
/// shapes and what is true or not.
struct onnx_tensor {
  std::vector<std::int64_t> shape{};
  std::vector<float> numbers{};
  std::vector<std::int64_t> wholes{};
  bool whole = false;

  [[nodiscard]] std::size_t size() const { return whole ? wholes.size() : numbers.size(); }
};

struct onnx_attribute {
  float real = 0;
  std::int64_t whole = 0;
  std::vector<std::int64_t> wholes{};
  std::string text{};
  onnx_tensor tensor{};
  std::vector<std::string> texts{};
};

struct onnx_node {
  std::string operation{};
  std::vector<std::string> inputs{};  ///< Empty: one that is left out.
  std::vector<std::string> outputs{};
  std::map<std::string, onnx_attribute> attributes{};
};

/// What a file of ONNX describes.
struct onnx_file {
  struct input {
    std::string name;
    std::vector<std::int64_t> shape;  ///< 0: it is not said.
    bool whole = false;
  };
  std::vector<onnx_node> nodes{};
  std::map<std::string, onnx_tensor> constants{};
  std::vector<input> inputs{};  ///< Without the constants.
  std::vector<std::string> outputs{};
  std::map<std::string, std::string> notes{};
  std::int64_t version = 0;  ///< Of the operators.
};

/// Returns the bytes of a tensor that is stored outside the model's file, given the entries of its
/// `external_data`: location, offset, length. Throws: std::runtime_error.
using onnx_data_reader = std::function<std::string(const std::map<std::string, std::string>&)>;

/// Without `external`, all tensors have to be in `bytes`.
///
/// Throws: std::runtime_error with what is wrong or not understood, such as a type of numbers, or
/// tensors of more than 2^30.
onnx_file read_onnx(std::string_view bytes, const onnx_data_reader& external = {});
/// One tensor, as the standard's own tests have them in files.
onnx_tensor read_onnx_tensor(std::string_view bytes);

}  // namespace starling::optimizers
