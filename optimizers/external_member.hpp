#pragma once

#include <limits>
#include <map>
#include <string>
#include <tuple>

#include "optimizers/strategy.hpp"

namespace starling::optimizers {

/// What one member measured in one call, as means over its examples.
struct measurement {
  messages::sample_count examples;        ///< The weight of its metrics; 0: they do not count.
  std::map<std::string, double> metrics;  ///< "loss" and "accuracy" are among them, where known.

  /// NaN where the metric is missing.
  [[nodiscard]] double value_of(const std::string& name) const {
    const auto found = metrics.find(name);
    return found != metrics.end() ? found->second : std::numeric_limits<double>::quiet_NaN();
  }

  static auto saved_fields(auto& self) { return std::tie(self.examples, self.metrics); }
};

/// A Python client or another program, which trains and evaluates on data of its own. Its `adopt`
/// only stores the model.
class external_member : public strategy {
 public:
  /// Evaluates any model on the member's held-out data.
  [[nodiscard]] virtual measurement measure(const messages::tensor& model,
                                            messages::round_number round) const = 0;
  /// What the last `propose` measured on the training data.
  [[nodiscard]] virtual measurement last_fit() const = 0;

  [[nodiscard]] evaluation evaluate() const final {
    const auto measured = measure(parameters(), {});
    return {measured.value_of("loss"), measured.value_of("accuracy")};
  }
};

}  // namespace starling::optimizers
