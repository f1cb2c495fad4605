#pragma once

#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "messages/types/reader_version.hpp"
#include "optimizers/onnx/format/onnx_file.hpp"
#include "optimizers/programs/statistics/options.hpp"

namespace starling::programs {

/// A number or a text. NaN stands for a value that does not exist.
using result_cell = std::variant<double, std::string>;

struct result_table {
  std::string name{};  ///< Its key in JSON: "coefficients".
  std::vector<std::string> columns{};
  std::vector<std::vector<result_cell>> rows{};
  bool printed = true;  ///< False for a model's parameters, which only JSON and CSV have.

  /// Throws: std::invalid_argument if the table has no such column, or it has another type.
  [[nodiscard]] std::vector<double> numbers(std::string_view column) const;
  [[nodiscard]] std::vector<std::string> texts(std::string_view column) const;
};

/// What an analyst reads after a run.
struct program_results {
  std::string program{};  ///< The name of a bundled program; empty for any other.
  bundled_options options{};
  std::vector<std::pair<std::string, result_cell>> facts{};  ///< "rows", "deviance", ...
  std::vector<result_table> tables{};                        ///< The first is the main one.
  std::vector<std::string> warnings{};
  std::string failure{};  ///< Why there is no answer, such as separation. Then there is no table.
  std::vector<program_results> analyses{};  ///< Of a study.
  std::string analysis{};                   ///< Its name in a study.
  reader_version reader = latest_reader;    ///< Of the sites' tables; unspecified: it is unknown.
  std::size_t contributors = 0;             ///< The sites whose rows count; 0: it is unknown.

  /// Throws: std::invalid_argument if there is none of that name.
  [[nodiscard]] const result_table& table(std::string_view name) const;
  [[nodiscard]] double number(std::string_view fact) const;
};

/// What a run of a program returns at the centre.
struct program_outputs {
  std::map<std::string, optimizers::onnx_tensor> values{};
  std::vector<std::string> sites{};  ///< Their names, in the order of the sites axis.

  /// Returns the elements of an output of any type, row-major.
  ///
  /// Throws: std::invalid_argument unless it exists and has `size` elements.
  [[nodiscard]] std::vector<double> numbers(const std::string& name, std::size_t size) const;
  [[nodiscard]] double number(const std::string& name) const { return numbers(name, 1).front(); }
  /// A file from an earlier release lacks the newer outputs.
  [[nodiscard]] bool has(const std::string& name) const { return values.contains(name); }
  /// Those whose names have this prefix, without it.
  [[nodiscard]] program_outputs below(const std::string& prefix) const;
};

/// The lines that one of its analyses adds to the warnings of a study.
std::vector<std::string> warnings_in_study(const program_results& analysis);

/// The shortest text that reads back as the same number; whole numbers have no exponent.
std::string number_text(double value);

/// The format of docs/reference/programs/results.md. Numbers keep all their digits.
std::string to_json(const program_results& results);
std::string to_json(const result_table& table);
std::string to_csv(const result_table& table);

/// Whether `text` may be what `to_json` wrote: a JSON object that names the format.
bool is_results_json(std::string_view text);
/// Throws: std::invalid_argument with what is wrong.
program_results read_results(std::string_view json);

}  // namespace starling::programs
