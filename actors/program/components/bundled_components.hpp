#pragma once

// The library's components; docs/reference/programs/components.md lists their settings.

#include <memory>
#include <string>
#include <vector>

#include "actors/program/roles/component.hpp"
#include "optimizers/core/models/model.hpp"

namespace starling::programs {

/// For `compiler::bind_data<csv_table>`. Bind the other components by their names.
struct csv_table {
  static constexpr const char* type_name = "csv_table";
};

/// Makes any model of the library, or a user's, a component. All slots of a run start with the
/// same parameters. `forward` needs a model that is an `optimizers::predictor`.
component_type model_component_type(std::string name,
                                    std::shared_ptr<const optimizers::model> model);

void add_data_components(std::vector<component_type>& all);      ///< Backend and data sources.
void add_learning_components(std::vector<component_type>& all);  ///< Model, aggregators and codec.
component_type hnsw_index_type();
void add_index_components(std::vector<component_type>& all);
void add_network_components(std::vector<component_type>& all);  ///< Peer selectors and protocols.

}  // namespace starling::programs
