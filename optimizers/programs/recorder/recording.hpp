#pragma once

#include <map>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "optimizers/programs/graph/program_error.hpp"
#include "optimizers/programs/recorder/graph.hpp"

namespace starling::programs {

/// The state behind a `graph`.
struct graph::recording {
  /// The main graph, a function, or a subgraph.
  struct scope {
    body contents{};
    bool sees_outer_values = false;
    std::set<std::string> defined{};
  };
  using inferred_type = std::variant<tensor_type, program_error>;

  source_finder find_source;
  std::vector<scope> scopes{1};
  std::map<std::string, inferred_type> types{};
  std::map<std::string, tensor> integer_constants{};
  program_file file{};  ///< Its nodes are the calls of setup graphs until the module is built.
  std::set<std::string> modules_set_up{};
  std::string slot_prefix{};
  std::string name_prefix{};
  bool at_each_site = false;
  std::optional<value> takes_part{};
  std::map<std::string, value> outputs{};
  /// Within `attempt`: the names of the outputs, which are recorded after its loop.
  std::optional<std::vector<std::string>> attempted{};

  [[nodiscard]] std::string source_of(source_line at) const;
  /// Makes a value of the innermost scope.
  std::string define(const std::string& operation, inferred_type type);
  /// Throws: program_error unless the innermost scope can use each value.
  std::vector<std::string> names_of(const values& used, const graph& owner, source_line at) const;
  /// One for each result.
  [[nodiscard]] std::vector<inferred_type> infer(const node& call) const;
  /// Adds a node whose results are of the types of the values `like`.
  values append_like(graph& owner, node added, const std::vector<std::string>& like);

  void open_scope(const std::string& name, bool sees_outer_values);
  /// Adds an input to the innermost scope.
  value add_input(graph& owner, inferred_type type);
  body close_scope(graph& owner, const values& results, source_line at);
  /// Records the function and returns a node that calls it, as yet without outputs.
  node record_function(graph& owner, const std::string& name, const module::nested_body& records,
                       const values& arguments, source_line at);
  void record_setup(graph& owner, const module& of, source_line at);
};

}  // namespace starling::programs
