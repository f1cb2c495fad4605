#include "optimizers/onnx/operators/signatures.hpp"

#include <algorithm>
#include <array>
#include <limits>
#include <sstream>
#include <stdexcept>

#include "messages/text/printable.hpp"

namespace starling::optimizers {

namespace {

struct onnx_signature {
  const char* operators;
  std::size_t inputs_max;
  const char* attributes;  ///< `name`, or `name=a|b` where only these values are implemented.
};

constexpr auto any_number = std::numeric_limits<std::size_t>::max();

constexpr auto onnx_signatures = std::to_array<onnx_signature>({
    {"Abs Ceil Cos Erf Exp Floor GlobalAveragePool GlobalMaxPool HardSwish Identity IsNaN Log Mish "
     "Neg Not Reciprocal Relu Sigmoid Sin Softplus Sqrt Tanh",
     1, ""},
    {"Add And Div Equal Greater Less Mul Or Pow Sub", 2, "broadcast"},
    {"Expand GreaterOrEqual LessOrEqual MatMul PRelu", 2, ""},
    {"Max Min", any_number, ""},
    {"Where", 3, ""},
    {"Range", 3, "stash_type=1"},
    {"ArgMax ArgMin", 1, "axis keepdims select_last_index"},
    {"AveragePool MaxPool", 1,
     "auto_pad=NOTSET|VALID|SAME_UPPER|SAME_LOWER ceil_mode count_include_pad dilations "
     "kernel_shape pads storage_order strides"},
    {"BatchNormalization", 5, "epsilon is_test=1 momentum spatial=1 training_mode"},
    {"Cast", 1, "round_mode saturate to"},
    {"Clip", 3, "max min"},
    {"Concat", any_number, "axis"},
    {"Constant", 0, "value value_float value_int value_ints"},
    {"ConstantOfShape", 1, "value"},
    {"Conv", 3,
     "auto_pad=NOTSET|VALID|SAME_UPPER|SAME_LOWER dilations group kernel_shape pads strides"},
    {"ConvTranspose", 3,
     "auto_pad=NOTSET|VALID dilations group kernel_shape output_padding pads strides"},
    {"CumSum", 2, "exclusive reverse"},
    {"Dropout", 3, "is_test=1 ratio seed"},
    {"Elu LeakyRelu", 1, "alpha"},
    {"Flatten LogSoftmax Softmax", 1, "axis"},
    {"Gather GatherElements", 2, "axis"},
    {"GatherND", 2, "batch_dims"},
    {"Gelu", 1, "approximate=none|tanh"},
    {"Gemm", 3, "alpha beta broadcast transA transB"},
    {"GRU RNN", 6,
     "activation_alpha activation_beta activations clip direction=forward|reverse|bidirectional "
     "hidden_size layout linear_before_reset output_sequence"},
    {"LSTM", 8,
     "activation_alpha activation_beta activations clip direction=forward|reverse|bidirectional "
     "hidden_size input_forget layout output_sequence"},
    {"HardSigmoid", 1, "alpha beta"},
    {"InstanceNormalization", 3, "epsilon"},
    {"LayerNormalization", 3, "axis epsilon stash_type"},
    {"Mod", 2, "fmod"},
    {"Pad", 4, "mode=constant|reflect|edge|wrap pads value"},
    {"ReduceL2 ReduceMax ReduceMean ReduceMin ReduceProd ReduceSum", 2,
     "axes keepdims noop_with_empty_axes"},
    {"Reshape", 2, "allowzero shape"},
    {"Resize", 4,
     "antialias=0 axes "
     "coordinate_transformation_mode=half_pixel|pytorch_half_pixel|align_corners|asymmetric "
     "cubic_coeff_a exclude_outside=0 extrapolation_value keep_aspect_ratio_policy=stretch "
     "mode=nearest|linear nearest_mode=round_prefer_floor|round_prefer_ceil|floor|ceil"},
    {"ScatterElements", 3, "axis reduction"},
    {"Selu", 1, "alpha gamma"},
    {"Shape", 1, "end start"},
    {"Slice", 5, "axes ends starts"},
    {"Split", 2, "axis num_outputs split"},
    {"Squeeze Unsqueeze", 2, "axes"},
    {"Transpose", 1, "perm"},
});

bool is_in_list(const std::string& item, const std::string& list, char separator) {
  return item.find(separator) == std::string::npos &&
         (separator + list + separator).find(separator + item + separator) != std::string::npos;
}

void check_onnx_attribute(const std::string& where, const std::string& name,
                          const onnx_attribute& given, const char* accepted) {
  if (name == "consumed_inputs") return;  // a hint for memory in opsets before 6
  std::istringstream entries(accepted);
  std::string entry;
  while (entries >> entry && entry.substr(0, entry.find('=')) != name) {
  }
  if (!entries) throw std::runtime_error(where + " is not supported");
  if (entry == name) return;
  const auto values = entry.substr(name.size() + 1);
  const auto value = given.text.empty() ? std::to_string(given.whole) : given.text;
  if (is_in_list(value, values, '|')) return;
  throw std::runtime_error(where + " is " + messages::printable(value) + " (accepted: " + values +
                           ")");
}

}  // namespace

void check_onnx_signature(const onnx_node& node) {
  const auto* signature = std::ranges::find_if(onnx_signatures, [&](const auto& one) {
    return is_in_list(node.operation, one.operators, ' ');
  });
  if (signature == onnx_signatures.end())
    throw std::logic_error(node.operation + " has no signature");
  for (std::size_t i = signature->inputs_max; i < node.inputs.size(); ++i) {
    if (node.inputs[i].empty()) continue;
    throw std::runtime_error(node.operation + " takes at most " +
                             std::to_string(signature->inputs_max) + " inputs");
  }
  for (const auto& [name, value] : node.attributes) {
    check_onnx_attribute(node.operation + ": the attribute " + messages::printable(name), name,
                         value, signature->attributes);
  }
}

}  // namespace starling::optimizers
