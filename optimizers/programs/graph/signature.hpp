#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "optimizers/programs/graph/nodes.hpp"

namespace starling::programs {

/// A node with the types of its inputs.
struct typed_call {
  const node& call;
  std::vector<tensor_type> inputs;
  std::vector<const tensor*> constants;  ///< One per input; null unless a `Constant` made it.

  /// Throws: program_error of kind `type`, with the node, its source line and its inputs' types.
  [[noreturn]] void reject(const std::string& reason) const;
  /// The same, of kind `leak` if `uses_rows`: the call would single out rows by their position.
  [[noreturn]] void reject_axis(bool uses_rows, const std::string& reason) const;
  /// These reject what is absent or different.
  void require_inputs(std::size_t minimum, std::size_t maximum) const;
  [[nodiscard]] const tensor_type& input(std::size_t index) const;
  [[nodiscard]] const sizes& constant_integers(std::size_t index) const;
};

/// How the grades of the inputs reach the results.
enum class flow : std::uint8_t {
  /// Each row of a result depends on the same row of the inputs alone. A result without the row
  /// axis, of an input that has it, keeps the grade `rows` for good, as a maximum does.
  row_wise,
  /// The same, but a result without the row axis is a sum over rows: a summary.
  sums_rows,
  /// The results have the highest grade of the inputs. No sum over their rows is a summary.
  passes,
  /// As `passes`, and at a site at least opaque: the results depend on when something happens, or
  /// on what the site's application provides.
  local
};

/// What the compiler and a site know of an operator without running it.
struct operator_signature {
  /// Returns the types of the results, or rejects the call.
  std::function<std::vector<tensor_type>(const typed_call&)> infer;
  flow grades = flow::row_wise;
  /// A function of its inputs alone, which a stage can hold. Other nodes take their place from the
  /// attribute `place` or from their inputs, and are at the centre if neither has one.
  bool pure = true;
  /// Inputs that must be public, because they decide whether or when something is sent.
  std::vector<std::size_t> public_inputs{};
};

/// Signatures by domain and operator.
class operator_table {
 public:
  /// Throws: std::invalid_argument if the operator has a signature already.
  void add(const std::string& domain, const std::string& operation, operator_signature signature);
  /// Null if it is unknown. Every call to a component has a signature: its `results`.
  [[nodiscard]] const operator_signature* find(const node& call) const;

 private:
  std::map<std::pair<std::string, std::string>, operator_signature> signatures_;
};

/// The process's table, at first with the built-in operators. Add to it before other threads
/// record, compile or install.
operator_table& known_operators();

/// The parts of the built-in table.
void add_elementwise_signatures(operator_table& table);
void add_shape_signatures(operator_table& table);
void add_algebra_signatures(operator_table& table);
void add_exchange_signatures(operator_table& table);
void add_control_signatures(operator_table& table);

/// The signature of a pure operator with one result, which takes no bytes and no other attributes.
operator_signature standard_signature(std::size_t inputs_min, std::size_t inputs_max,
                                      std::vector<std::string> attributes,
                                      std::function<tensor_type(const typed_call&)> infer,
                                      flow grades = flow::row_wise);
/// Rejects other attributes: the evaluator could read one that the analysis did not.
void require_attributes(const typed_call& call, const std::vector<std::string>& accepted);

/// Infers the results and checks them against the limits. Not for `Loop` and `If`.
/// Throws: program_error.
std::vector<tensor_type> result_types(const typed_call& call);

/// The shape that two shapes broadcast to. A symbolic axis matches only itself and 1.
sizes broadcast_shape(const typed_call& call, const sizes& a, const sizes& b);
/// Counts a negative axis from the end, and rejects one that does not exist.
std::size_t checked_axis(const typed_call& call, std::int64_t axis, std::size_t rank);

}  // namespace starling::programs
