#pragma once

#include <map>
#include <string>
#include <vector>

#include "actors/program/roles/component.hpp"

namespace starling::programs {

/// A call of an operation that the component adds to its role.
struct contract_call {
  std::string operation{};
  std::vector<tensor> inputs{};
  std::vector<tensor_type> results{trigger_type()};
  attribute_map attributes{};
};

struct contract_options {
  std::map<std::string, std::string> settings{};
  /// Made in this order, each if the component is ready for it.
  std::vector<contract_call> calls{};
  /// For a data source: what it reads, and at least one column of numbers that it has.
  const optimizers::column_table* table = nullptr;
  const optimizers::dataset* examples = nullptr;
  std::vector<std::string> columns{};
};

/// Tests a component against its role, at the first of eight sites, and returns a sentence for each
/// violation. It needs no test framework. docs/reference/programs/roles.md lists what it checks.
std::vector<std::string> check_contract(const component_type& type,
                                        const contract_options& options = {});

}  // namespace starling::programs
