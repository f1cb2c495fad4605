#pragma once

#include <limits>
#include <map>
#include <memory>
#include <stdexcept>
#include <string>
#include <tuple>
#include <vector>

#include "optimizers/core/layers/parameter_block.hpp"
#include "optimizers/strategy.hpp"
#include "optimizers/summed_arrays.hpp"

namespace starling::optimizers {

class private_steps;

/// What one member measured in one call, as means over its examples.
struct measurement {
  messages::sample_count examples;        ///< The weight of its metrics; 0: they do not count.
  std::map<std::string, double> metrics;  ///< "loss" and "accuracy" are among them, where known.
  summed_arrays sums{};  ///< Only those of the final model are reported, so none is saved.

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
  /// Its parameters by name, in ascending order; empty: they have no names.
  [[nodiscard]] virtual std::vector<parameter_block> layout() const { return {}; }
  /// For row privacy: the exact number of its training rows.
  [[nodiscard]] virtual std::uint64_t rows() const { return 0; }
  /// From now on `propose` uses its rows only through `steps`, and measures nothing on them.
  virtual void train_privately(const std::shared_ptr<private_steps>& /*steps*/) {
    throw std::logic_error("this client cannot clip the gradient of each row");
  }

  [[nodiscard]] evaluation evaluate() const final {
    const auto measured = measure(parameters(), {});
    return {measured.value_of("loss"), measured.value_of("accuracy")};
  }
};

}  // namespace starling::optimizers
