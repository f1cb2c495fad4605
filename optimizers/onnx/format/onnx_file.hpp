#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "optimizers/core/model_files/onnx_tensor.hpp"

namespace starling::optimizers {

struct onnx_node;

/// A subgraph, which may use the values of the graphs around it, or a function, which may not.
/// Its constants are `Constant` nodes.
template <class Node>  // so that clang 14 accepts it before `onnx_node` is complete
struct onnx_body_of {
  std::string name{};
  std::string domain{};  ///< Of a function.
  std::vector<std::string> inputs{};
  std::vector<std::string> outputs{};
  std::vector<Node> nodes{};
};
using onnx_body = onnx_body_of<onnx_node>;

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

/// The declared type of an input or output of the main graph.
struct onnx_port_type {
  onnx_element element = onnx_element::float32;
  std::vector<std::int64_t> shape{};   ///< -1 for a symbolic or unknown size.
  std::vector<std::string> symbols{};  ///< The names of the sizes that are -1, in their order.
  bool operator==(const onnx_port_type&) const = default;
};

/// What a file of ONNX describes.
struct onnx_file {
  struct input {
    std::string name;
    std::vector<std::int64_t> shape;  ///< 0: it is not said.
    bool whole = false;
    std::int64_t data_type = 0;  ///< As in onnx.proto. Set only when a file is read.
  };
  std::vector<onnx_node> nodes{};
  std::map<std::string, onnx_tensor> constants{};
  std::vector<input> inputs{};  ///< Without the constants.
  std::vector<std::string> outputs{};
  std::map<std::string, std::string> notes{};
  std::int64_t version = 0;  ///< Of the operators.
  std::string name{};        ///< Of the graph.
  std::vector<onnx_body> functions{};
  /// By name. ONNX's checker wants one for every output; an input without one is written from its
  /// `shape` and `whole`.
  std::map<std::string, onnx_port_type> port_types{};
};

/// Returns the bytes of a tensor that is stored outside the model's file, given the entries of its
/// `external_data`: location, offset, length. Throws: std::runtime_error.
using onnx_data_reader = std::function<std::string(const std::map<std::string, std::string>&)>;

/// Without `external`, all tensors have to be in `bytes`.
///
/// Throws: std::runtime_error with what is wrong or not understood, such as a type of numbers, or
/// tensors of more than 2^30.
onnx_file read_onnx(std::string_view bytes, const onnx_data_reader& external = {});

/// Accepts any operators and types, and leaves the tensors empty. `external` still sees each
/// reference.
onnx_file read_onnx_outline(std::string_view bytes, const onnx_data_reader& external);

/// Limits of `read_onnx_exact`, each for a whole file.
inline constexpr std::size_t onnx_nesting_max = 32;       ///< Of subgraphs.
inline constexpr std::size_t onnx_items_max = 1'000'000;  ///< Nodes, attributes, names and texts.
inline constexpr std::size_t onnx_numbers_max = std::size_t{1} << 25U;

/// Also reads other domains, subgraphs and functions, and keeps float64, booleans and uint8 as they
/// are. int8 and int32 become int64. External data is rejected. Throws: std::runtime_error.
onnx_file read_onnx_exact(std::string_view bytes);
/// The same file always gives the same bytes. Imports version 1 of each other domain that is used.
/// Throws: std::runtime_error for an attribute without a kind.
std::string write_onnx(const onnx_file& file);
/// One tensor, as the standard's own tests have them in files. `exact`: as in `read_onnx_exact`.
onnx_tensor read_onnx_tensor(std::string_view bytes, bool exact = false);

}  // namespace starling::optimizers
