#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "messages/types/tensor.hpp"

namespace starling::actors {

/// The figures and the model of one round; round 0: there is none.
struct evaluated_round {
  std::uint64_t round = 0;
  double loss = 0;
  double accuracy = 0;
  double accuracy_min = 0;
  messages::tensor model{};
  std::map<std::string, double> metrics{};
  /// What `model` is the mean of, where hosts will combine them. Not saved.
  std::vector<messages::tensor> node_models{};
  /// By node. Those of the best round follow the other fields of a checkpoint, if there are any.
  std::vector<messages::tensor> personal_models{};

  static auto saved_fields(auto& self) {
    return std::tie(self.round, self.loss, self.accuracy, self.accuracy_min, self.model,
                    self.metrics);
  }
};

/// The state of early stopping after the last round that all hosts have evaluated.
struct complete_evaluation {
  evaluated_round best;
  std::uint64_t without_improvement = 0;

  static auto saved_fields(auto& self) {
    return std::tie(self.best, self.best.personal_models, self.without_improvement);
  }
};

/// What the result of a run takes from earlier rounds: `checkpoint::progress`.
struct saved_progress {
  evaluated_round best;                   ///< With `rounds.patience`.
  std::uint64_t without_improvement = 0;  ///< Evaluations since `best`.
  evaluated_round best_point;             ///< The particles' best point, or the last model.
  /// While later rounds lack a host. It follows the personal models of `best`.
  std::optional<complete_evaluation> before_absence{};

  static auto saved_fields(auto& self) {
    return std::tie(self.best, self.without_improvement, self.best_point);
  }
};

}  // namespace starling::actors
