#pragma once

// The components and operators that `install` knows in this process. Register them before other
// threads record, compile or install. Their code is trusted: it sees a site's rows.

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "actors/program/roles/component.hpp"
#include "optimizers/onnx/stage/onnx_stage.hpp"
#include "optimizers/programs/graph/signature.hpp"

namespace starling::programs {

/// A pure operator, which `graph::record` records by its domain and name.
struct operator_type {
  std::string domain{};  ///< Neither empty nor one that begins with `starling`.
  std::string name{};
  /// Returns the types of the results, or rejects the call.
  std::function<std::vector<tensor_type>(const typed_call&)> infer{};
  std::function<std::vector<tensor>(const optimizers::onnx_call&)> compute{};
  /// Each row of a result depends on the same row of the inputs alone. Only then does a sum over
  /// its rows count as a summary.
  bool row_wise = false;
};

/// Both replace an earlier registration of the same name.
/// Throws: std::invalid_argument for a name that is no identifier or is the library's, a missing
///         function, or a change of `row_wise`.
void register_component(const component_type& type);
void register_operator(const operator_type& type);

/// Registers when its object file is linked: `const programs::registrar<my_model> registered;`.
/// A linker drops the unreferenced objects of a static library, so use an object library.
template <class Component>
struct registrar {
  registrar() { register_component(component_type_of<Component>()); }
};
struct operator_registrar {
  explicit operator_registrar(const operator_type& type) { register_operator(type); }
};

/// The library's components, one aggregator for each aggregation rule, then the registered ones.
std::vector<component_type> component_types();
std::optional<component_type> find_component(role kind, const std::string& name);
/// None unless it was registered.
std::optional<optimizers::custom_operator> find_registered_operator(const node& call);

}  // namespace starling::programs
