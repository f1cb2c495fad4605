#pragma once

#include <variant>

/// What whoever combines makes of Δ = combination − model; docs/reference/federated/server-steps.md
/// has the equations.
namespace starling::server {

/// model + learning_rate · Δ: federated averaging.
struct plain {
  float learning_rate = 1;
};
/// FedAvgM (Hsu, Qi, Brown 2019).
struct heavy_ball {
  float learning_rate = 1;
  float momentum = 0.5F;
};
/// The outer step of DiLoCo (Douillard et al. 2023).
struct nesterov {
  float learning_rate = 0.7F;
  float momentum = 0.9F;
};
/// This and the next two: Reddi et al., "Adaptive federated optimization", ICLR 2021; epsilon is τ.
struct adagrad {
  float learning_rate = 0.03F;
  float beta1 = 0;
  float epsilon = 1e-3F;
};
struct adam {
  float learning_rate = 0.01F;
  float beta1 = 0.9F;
  float beta2 = 0.99F;
  float epsilon = 1e-3F;
};
struct yogi {
  float learning_rate = 0.01F;
  float beta1 = 0.9F;
  float beta2 = 0.99F;
  float epsilon = 1e-3F;
};
using options = std::variant<plain, heavy_ball, nesterov, adagrad, adam, yogi>;

}  // namespace starling::server
