#include <algorithm>
#include <stdexcept>
#include <utility>

#include "actors/program/components/bundled_components.hpp"
#include "actors/program/components/registry.hpp"
#include "actors/program/roles/data_source.hpp"
#include "actors/program/roles/roles.hpp"
#include "messages/types/attributed_error.hpp"

namespace starling::programs {

namespace {

class evaluator_backend final : public backend_component {
 public:
  static constexpr const char* type_name = "evaluator";

  std::vector<tensor> compute(const node& operation,
                              const std::vector<const tensor*>& inputs) override {
    std::map<std::string, const tensor*> named;
    for (std::size_t i = 0; i < inputs.size(); ++i) named[operation.inputs.at(i)] = inputs[i];
    const optimizers::onnx_stage stage(
        {operation}, {.outputs = operation.outputs, .find_operator = find_registered_operator});
    auto computed = stage.run(named);
    std::vector<tensor> results;
    for (const auto& name : operation.outputs) results.push_back(std::move(computed.values[name]));
    return results;
  }
  bool exchange(optimizers::state& /*saved*/) override { return true; }
};

/// The table of `install_settings`. A program cannot name a file.
class table_source final : public data_source {
 public:
  static constexpr const char* type_name = csv_table::type_name;
  static std::vector<component_operation> added_operations() { return {{"Cohort"}, {"NoisySums"}}; }

  explicit table_source(const component_context& context) : table_(table_of(context)) {}

  optimizers::column_values read(const std::vector<optimizers::column_request>& requests) override {
    auto columns = table_.view(requests);
    if (!columns)
      throw attributed_error<std::runtime_error>(columns.error().why, to_string(columns.error()));
    if (columns->rows == 0) throw std::runtime_error("it has no rows; leave this site out");
    return std::move(*columns);
  }

 private:
  static const optimizers::column_table& table_of(const component_context& context) {
    if (context.table == nullptr) throw std::runtime_error("this peer has no table");
    return *context.table;
  }

  optimizers::column_table table_;
};

/// Examples as training holds them. Unnamed features are x0, x1, …, and the target is `target`.
class dataset_source final : public data_source {
 public:
  static constexpr const char* type_name = "dataset";

  explicit dataset_source(const component_context& context) {
    if (context.examples == nullptr) throw std::runtime_error("this peer has no data set");
    examples_ = *context.examples;
    names_ = examples_.feature_names;
    while (names_.size() < examples_.features)
      names_.push_back("x" + std::to_string(names_.size()));
    names_.push_back(examples_.target_name.empty() ? "target" : examples_.target_name);
  }

  optimizers::column_values read(const std::vector<optimizers::column_request>& requests) override {
    optimizers::column_values found{.rows = examples_.size()};
    for (const auto& request : requests) {
      const auto at =
          static_cast<std::size_t>(std::ranges::find(names_, request.name) - names_.begin());
      if (at == names_.size()) throw std::runtime_error("there is no column " + request.name);
      const bool is_target = at + 1 == names_.size();
      auto& column = found.columns.emplace_back();
      for (std::size_t row = 0; row < found.rows; ++row) {
        const float cell = is_target ? examples_.targets[row] : examples_.input(row)[at];
        if (request.presence_only) {
          column.push_back(1);
        } else {
          column.push_back(request.levels.empty() ? cell : level_of(request, cell, is_target));
        }
      }
    }
    return found;
  }

 private:
  [[nodiscard]] double level_of(const optimizers::column_request& request, float cell,
                                bool is_target) const {
    if (!is_target || !(cell >= 0 && cell < static_cast<float>(examples_.classes))) {
      throw std::runtime_error("the column " + request.name + " holds no classes");
    }
    const auto label = static_cast<std::size_t>(cell);
    const auto name =
        label < examples_.class_names.size() ? examples_.class_names[label] : std::to_string(label);
    const auto level = std::ranges::find(request.levels, name);
    if (level == request.levels.end())
      throw std::runtime_error("the class " + name + " is not declared");
    return static_cast<double>(level - request.levels.begin());
  }

  optimizers::dataset examples_;
  std::vector<std::string> names_;
};

}  // namespace

void add_data_components(std::vector<component_type>& all) {
  all.push_back(component_type_of<evaluator_backend>());
  all.push_back(component_type_of<table_source>());
  all.push_back(component_type_of<dataset_source>());
}

}  // namespace starling::programs
