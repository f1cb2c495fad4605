#pragma once

#include <functional>
#include <memory>

#include "optimizers/core/gradient/gradient_learner.hpp"
#include "optimizers/core/models/partial_model.hpp"

namespace starling::optimizers {

/// Is shown a member's own model, whole, each time that has changed.
using personal_sink = std::function<void(const messages::tensor&)>;

/// `whole` learns all parameters; it proposes and adopts those of `shared` alone.
///
/// Papers: Arivazhagan et al., "Federated learning with personalization layers", 2019 (FedPer);
///         Li et al., "FedBN", ICLR 2021.
std::unique_ptr<strategy> with_personal_layers(std::unique_ptr<strategy> whole,
                                               std::shared_ptr<const partial_model> shared,
                                               messages::tensor start, personal_sink show);

/// Beside `joint`, as many steps on a model v of the member's own, whose loss has λ / 2 · |v − w|²
/// added; w is what was last adopted, λ is `ditto` of `how`.
///
/// Paper: Li et al., "Ditto: fair and robust federated learning through personalization", ICML
/// 2021.
std::unique_ptr<strategy> with_ditto(std::unique_ptr<strategy> joint,
                                     const starling::strategy::gradient& how, learning_task task,
                                     const learner_options& options, personal_sink show);

}  // namespace starling::optimizers
