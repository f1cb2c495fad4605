#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "optimizers/onnx/format/onnx_file.hpp"
#include "optimizers/programs/recorder/graph.hpp"
#include "optimizers/programs/statistics/options.hpp"
#include "optimizers/programs/statistics/results.hpp"

// The programs that come with Starling. Every function here throws std::invalid_argument with a
// message for the user.

namespace starling::programs {

struct bundled_program {
  std::string name;
  std::string description;  ///< One line, for the help.
  std::vector<option_description> options;
  /// Records and compiles the program. The options are complete: see `complete_options`.
  optimizers::onnx_file (*build)(const bundled_options& options);
  /// Fills in the facts, tables, warnings and failure of `results`, which has the options.
  void (*interpret)(const program_outputs& outputs, program_results& results);
  /// Null unless it can be an analysis of a study.
  void (*record)(graph& g, const bundled_options& options) = nullptr;
  /// Null unless sites may withhold or merge cells of its tables. Returns their `inexactness`.
  value (*record_inexactness)(graph& g, const bundled_options& options) = nullptr;
};

bundled_program summary_program();
bundled_program crosstab_program();
bundled_program glm_program();
bundled_program kaplan_meier_program();
bundled_program cox_program();
bundled_program boosted_trees_program();
bundled_program kmeans_program();
bundled_program pca_program();
bundled_program fedavg_program();
bundled_program split_program();
bundled_program validate_program();
bundled_program study_program();

const std::vector<bundled_program>& bundled_programs();
const bundled_program& find_bundled(std::string_view name);

/// Returns the compiled program, with its name and options in the metadata.
optimizers::onnx_file build_bundled(std::string_view name, const bundled_options& options);

/// The name and options in the metadata of a file; the name is empty if it has none.
struct bundled_origin {
  std::string name;
  bundled_options options;
};
bundled_origin origin_of(const optimizers::onnx_file& file);

/// Whether this release builds the same graph from the file's name and options. Anybody can write
/// metadata, so nothing else shows that a file is the bundled program.
bool matches_origin(const optimizers::onnx_file& file);

/// Returns what an analyst reads. A program that is not bundled gets one table of all outputs.
program_results results_of(const optimizers::onnx_file& file, const program_outputs& outputs);

/// Adds to the options of `validate` those that define a model of `glm` or `cox`, without its
/// filter.
void add_model_options(const bundled_origin& model, bundled_options& to);
/// The same with the coefficients.
void add_fitted_model(const program_results& fitted, bundled_options& to);

}  // namespace starling::programs
