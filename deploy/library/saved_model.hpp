#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "optimizers/inference/generation.hpp"
#include "optimizers/inference/model_loader.hpp"
#include "optimizers/inference/predictions.hpp"

namespace starling {

/// A model that a run has left, to be asked about new examples. Thread-safe.
///
/// If the run has `compliance.log_access`, each prediction is first logged beside the run's folder,
/// as by `starling predict`, and throws std::runtime_error if it cannot be.
class saved_model {
 public:
  /// `path`: the folder of a report, a model file in it, a checkpoint, or an .onnx file. A kind of
  /// the program's own has to be installed. Throws: std::runtime_error with what is wrong, such as
  /// a hash that does not match, a failed run, or personal layers of several nodes; it names the
  /// file to take instead. Of the model of trainer actors only `details().parameters` is known,
  /// unless their layout is that of an mlp.
  explicit saved_model(const std::filesystem::path& path);
  /// The same for a run that was given `own` as its model.
  saved_model(const std::filesystem::path& path,
              const std::shared_ptr<const optimizers::model>& own);
  /// `model`: one that has been read already.
  saved_model(std::in_place_t, optimizers::trained_model model) : model_(std::move(model)) {}

  /// Logs all predictions in this folder, whatever the run has asked for. Not thread-safe.
  void log_access_in(const std::filesystem::path& folder) { access_log_ = absolute(folder); }

  /// Computes on this device from now on: a value of `strategy.device`, such as "cuda:1". Not
  /// thread-safe. Throws: std::invalid_argument for another value; std::runtime_error if the device
  /// is missing, or cannot hold or compute the model. So does the first use, if its result differs
  /// from the processor's.
  void compute_on(const std::string& device);

  /// Shape: examples × `inputs()`, one example after the other, as they were before unit factors
  /// and scaling; NaN is a missing number. `site`: the host whose unit factors apply; empty: the
  /// one that wrote the model, or else only those of `data.columns`. Look at the result's
  /// `warnings`. Throws: std::invalid_argument where the last example is cut, or the site is
  /// unknown.
  [[nodiscard]] optimizers::predictions predict(std::vector<float> examples,
                                                const std::string& site = {}) const;
  /// The rows of a table with the columns that were learned from, in any order, or of an .npy file.
  /// Throws: std::runtime_error with the place and what was expected there.
  [[nodiscard]] optimizers::predictions predict_file(const std::filesystem::path& file,
                                                     const std::string& site = {}) const;
  /// `reader`: as `data.reader`, for a model that records none.
  [[nodiscard]] optimizers::predictions predict_file_with_reader(
      const std::filesystem::path& file, reader_version reader, const std::string& site = {}) const;

  /// What a language model writes after `prompt`. Throws: std::invalid_argument where it is no
  /// language model, the prompt is empty, or the temperature is negative.
  [[nodiscard]] std::string generate(std::string_view prompt,
                                     const optimizers::generation& how = {}) const;

  /// Reasons to doubt the file: it has no hash, or was converted to another dtype.
  [[nodiscard]] const std::vector<std::string>& warnings() const { return model_.warnings; }
  [[nodiscard]] std::size_t inputs() const { return model_.network->features(); }
  [[nodiscard]] const optimizers::trained_model& details() const { return model_; }

 private:
  optimizers::trained_model model_;
  std::filesystem::path access_log_;  ///< Empty: nothing is logged.
};

}  // namespace starling
