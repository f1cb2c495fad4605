#pragma once

// What the programs that train a neural network share.

#include <cstdint>
#include <string>
#include <vector>

#include "optimizers/programs/statistics/options.hpp"
#include "optimizers/programs/statistics/results.hpp"

namespace starling::programs {

/// The column to predict, from the options `target` and `levels`.
struct network_target {
  std::string column;
  std::vector<std::string> classes;  ///< None: it is a number.

  /// Throws: std::invalid_argument, also if the column is one of `features`.
  network_target(const bundled_options& options, const std::vector<std::string>& features);

  [[nodiscard]] std::int64_t outputs() const { return classes.empty() ? 1 : std::ssize(classes); }
};

std::int64_t option_rounds(const bundled_options& options);
/// The widths of fedavg's layers, from the inputs to the outputs.
std::vector<std::int64_t> network_layers(const bundled_options& options);
/// Per layer the weights, outputs × inputs, and then the biases.
double network_parameters(const std::vector<std::int64_t>& layers);
/// The outputs of a network with ReLUs for one row; probabilities if there are several.
std::vector<double> network_outputs(const std::vector<std::int64_t>& layers,
                                    const std::vector<double>& parameters, std::vector<double> row);

/// Adds the table `rounds` and the last round's facts from the outputs `loss` and `accuracy`.
/// Returns false, with a failure that ends in `remedy`, if the loss is not finite.
bool report_training(const program_outputs& outputs, const network_target& target,
                     const std::string& remedy, program_results& results);

}  // namespace starling::programs
