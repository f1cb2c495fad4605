#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace starling::optimizers {

/// Element types, with the numbers that onnx.proto gives them.
enum class onnx_element : std::uint8_t {
  float32 = 1,
  uint8 = 2,
  int64 = 7,
  boolean = 9,
  float64 = 11
};

/// Numbers in a shape, row-major. Real ones are computed with as float32; whole ones hold places,
/// shapes and what is true or not.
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

struct onnx_node;

/// A subgraph, which may use the values of the graphs around it, or a function, which may not.
/// Its constants are `Constant` nodes.
struct onnx_body {
  std::string name{};
  std::string domain{};  ///< Of a function.
  std::vector<std::string> inputs{};
  std::vector<std::string> outputs{};
  std::vector<onnx_node> nodes{};
};

/// Which member of an attribute holds its value, with the numbers of onnx.proto.
enum class onnx_attribute_kind : std::uint8_t {
  undefined = 0,
  real = 1,
  integer = 2,
  text = 3,
  tensor = 4,
  graph = 5,
  integers = 7,
  texts = 8
};

struct onnx_attribute {
  float real = 0;
  std::int64_t whole = 0;
  std::vector<std::int64_t> wholes{};
  std::string text{};
  onnx_tensor tensor{};
  std::vector<std::string> texts{};
  std::vector<onnx_body> graph{};  ///< At most one.
  onnx_attribute_kind kind = onnx_attribute_kind::undefined;
};

struct onnx_node {
  std::string operation{};
  std::vector<std::string> inputs{};  ///< Empty: one that is left out.
  std::vector<std::string> outputs{};
  std::map<std::string, onnx_attribute> attributes{};
  std::string domain{};  ///< Empty: the standard's.
  std::string source{};  ///< The doc string; in a program, the line that recorded the node.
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
  std::string name{};        ///< Of the graph.
  std::vector<onnx_body> functions{};
};

/// Returns the bytes of a tensor that is stored outside the model's file, given the entries of its
/// `external_data`: location, offset, length. Throws: std::runtime_error.
using onnx_data_reader = std::function<std::string(const std::map<std::string, std::string>&)>;

/// Without `external`, all tensors have to be in `bytes`.
///
/// Throws: std::runtime_error with what is wrong or not understood, such as a type of numbers, or
/// tensors of more than 2^30.
onnx_file read_onnx(std::string_view bytes, const onnx_data_reader& external = {});
/// Reads a file without external data and keeps every element type as it is, float64 included.
/// Throws: std::runtime_error.
onnx_file read_onnx_exact(std::string_view bytes);
/// The same file always gives the same bytes. Imports version 1 of each other domain that is used.
std::string write_onnx(const onnx_file& file);
/// One tensor, as the standard's own tests have them in files.
onnx_tensor read_onnx_tensor(std::string_view bytes);

}  // namespace starling::optimizers
