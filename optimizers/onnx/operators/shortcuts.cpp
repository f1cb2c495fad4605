#include "optimizers/onnx/operators/shortcuts.hpp"

#include <algorithm>
#include <cmath>
#include "optimizers/core/kernels/row_products.hpp"

namespace starling::optimizers {

namespace {

constexpr std::size_t weight_panel_columns = 32;

/// A rational function, fitted on 0 to 4 with a relative error below 5e-7. The loops vectorise.
onnx_tensor fast_erf(const onnx_call& c) {
  onnx_tensor out = c.reals(0);
  for (float& x : out.numbers) x = std::copysign(std::abs(x) > 4 ? 4 : std::abs(x), x);
  for (float& x : out.numbers) {
    const float z = x * x;
    const float above =
        ((((1.9889399e-06F * z + 0.00028409102F) * z + 0.003865236F) * z + 0.05304484F) * z +
         0.19313268F) *
            z +
        1.1283791F;
    const float below =
        ((((3.741794e-05F * z + 0.0011810713F) * z + 0.0151707465F) * z + 0.11517747F) * z +
         0.504492F) *
            z +
        1.0F;
    x = x * above / below;
  }
  for (float& x : out.numbers) x = std::copysign(std::abs(x) > 0.9999997F ? 1 : std::abs(x), x);
  return out;
}

onnx_tensor square_or_power(const onnx_call& c) {
  if (c.at(0).whole || !c.at(1).shape.empty() || c.at(1).numbers != std::vector<float>{2})
    return find_operation("Pow")(c);
  onnx_tensor out = c.reals(0);
  for (float& x : out.numbers) x *= x;
  return out;
}

/// Stores the weights in panels of columns, in the order in which the product reads them.
onnx_shortcut packed_product(onnx_tensor& weights) {
  const auto inner = static_cast<std::size_t>(weights.shape[0]);
  const auto columns = static_cast<std::size_t>(weights.shape[1]);
  std::vector<float> panels(inner * columns);
  for (std::size_t first = 0; first < columns; first += weight_panel_columns) {
    kernels::copy_columns({&weights.numbers[first], inner, weight_panel_columns, columns},
                          &panels[first * inner], weight_panel_columns);
  }
  weights.numbers = std::vector<float>();
  return [panels = std::move(panels), inner, columns](const onnx_call& c) {
    const onnx_tensor& x = c.reals(0);
    auto shape = x.shape;
    if (shape.empty() || shape.back() != c.at(1).shape[0])
      throw std::runtime_error("MatMul: the matrices do not go together");
    shape.back() = c.at(1).shape[1];
    onnx_tensor out = real_tensor(shape);
    for (std::size_t first = 0; first < columns && x.size() > 0; first += weight_panel_columns) {
      kernels::multiply_into_columns({x.numbers.data(), x.size() / inner, inner, inner},
                                     &panels[first * inner], weight_panel_columns,
                                     &out.numbers[first], columns);
    }
    return out;
  };
}

}  // namespace

std::vector<onnx_shortcut> take_shortcuts(onnx_file& file) {
  std::map<std::string, std::size_t> mentions;
  for (const auto& name : file.outputs) ++mentions[name];
  for (const auto& node : file.nodes) {
    for (const auto& name : node.inputs) ++mentions[name];
    for (const auto& name : node.outputs) ++mentions[name];
  }
  std::vector<onnx_shortcut> all;
  for (const auto& node : file.nodes) {
    auto& shortcut = all.emplace_back();
    if (node.operation == "Erf") shortcut = fast_erf;
    if (node.operation == "Pow") shortcut = square_or_power;
    if (node.operation != "MatMul" || node.inputs.size() != 2 || mentions[node.inputs[1]] != 1)
      continue;
    const auto found = file.constants.find(node.inputs[1]);
    if (found == file.constants.end()) continue;
    auto& weights = found->second;
    if (weights.shape.size() == 2 && !weights.numbers.empty() &&
        static_cast<std::size_t>(weights.shape[1]) % weight_panel_columns == 0)
      shortcut = packed_product(weights);
  }
  return all;
}

}  // namespace starling::optimizers
