#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <string>
#include <vector>

#include "messages/types/tensor.hpp"
#include "optimizers/summed_arrays.hpp"

namespace starling {

/// What a model makes of the held-out examples.
struct held_out_figures {
  struct label {
    std::string name;            ///< Its number, where nobody has named it.
    std::uint64_t examples = 0;  ///< That belong to it …
    std::uint64_t right = 0;     ///< … and were taken for it.
    /// Areas under the ROC and the precision-recall curve of this class against all others. NaN
    /// where all examples or none belong to it, or the model gives no probabilities.
    double auc = std::numeric_limits<double>::quiet_NaN();
    double average_precision = std::numeric_limits<double>::quiet_NaN();
  };
  std::uint64_t examples = 0;
  std::vector<label> labels;  ///< Shape: classes; empty where the target is a number.
  /// Shape: classes × classes: examples of the row's class that were taken for the column's. Empty
  /// beyond `confusion_classes_max` classes.
  std::vector<std::uint64_t> confusion;
  static constexpr std::size_t confusion_classes_max = 128;

  /// Where the target is a number, in its unit: the root of the mean squared error …
  double rmse = 0;
  /// … how far off the predictions are at most, of this share of the examples …
  struct quantile {
    double share = 0;
    double error = 0;
  };
  std::vector<quantile> errors;  ///< Ascending; empty where there are classes.
  /// … and the error of who always says the mean of the targets.
  double deviation = 0;

  /// Where each member has data of its own: what the model makes of those that it held out.
  struct member {
    std::string name;
    std::uint64_t examples = 0;
    std::uint64_t right = 0;  ///< Where there are classes …
    double rmse = 0;          ///< … and where the target is a number.
    double loss = 0;
  };
  std::vector<member> members;

  /// What predicting the positive class from this probability on would give.
  struct operating_point {
    double threshold = 0;
    double precision = 0;
    double recall = 0;
  };
  /// The positive class: that of the decision threshold, else the rarest. Indexes `labels`.
  std::size_t positive = 0;
  double threshold = 0;                  ///< The decision threshold in use; 0: none.
  std::vector<operating_point> curve{};  ///< By rising recall; empty where its `auc` is NaN.
  operating_point best_f1{};             ///< Meaningful only with a `curve`.
};

/// Of a node that has a model of its own: both models, on what is held out for it.
struct personal_result {
  std::string name;  ///< Of its data, or "node 3".
  std::uint32_t node = 0;
  std::uint64_t examples = 0;
  double loss = 0;
  double accuracy = 0;  ///< In [0, 1]; NaN where the target is a number.
  double joint_loss = 0;
  double joint_accuracy = 0;
  messages::tensor model{};  ///< Shape: all parameters.
  /// Of a client or a script, in `run_result::sites`: its other figures of the swarm's result.
  std::map<std::string, double> metrics{};
  summed_arrays sums{};
};

}  // namespace starling
