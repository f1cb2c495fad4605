#pragma once

#include <functional>
#include <string>

#include <CLI/App.hpp>

#include "optimizers/inference/model/trained_model.hpp"

namespace starling::deploy {

/// `--device`: where a command computes a saved model.
class device_flag {
 public:
  /// This object must outlive the parsing.
  void add_to(CLI::App& command);

  [[nodiscard]] bool is_processor() const;
  /// Moves the model to the device, and names that on stderr.
  /// Throws: as `optimizers::compute_on`.
  void apply_to(optimizers::trained_model& trained) const;

 private:
  std::string name_ = "cpu";
};

/// Returns the command's exit status; that of a rejection if it throws `unusable_device`.
int run_with_device(const std::function<int()>& command);

}  // namespace starling::deploy
