// An operator for federated programs: Huber's influence function, which clips residuals.

#include <algorithm>

#include <starling/programs.hpp>

using namespace starling::programs;

namespace {

std::vector<tensor_type> huber_types(const typed_call& call) {
  call.require_inputs(1, 1);
  if (call.input(0).elements != element::float64) call.reject("it takes float64");
  return {call.input(0)};
}

std::vector<tensor> huber(const starling::optimizers::onnx_call& call) {
  auto clipped = call.at(0);
  for (auto& residual : clipped.doubles) residual = std::clamp(residual, -1.345, 1.345);
  return {clipped};
}

const operator_registrar registered({"example", "Huber", huber_types, huber, /*row_wise=*/true});

}  // namespace
