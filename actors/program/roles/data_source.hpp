#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "actors/program/roles/component.hpp"
#include "optimizers/datasets/columns/column_table.hpp"

namespace starling::programs {

/// A site's rows. An implementation only reads columns. This class drops incomplete rows and
/// answers Column, Category, Design, NextBatch, Reset and Loaded.
class data_source : public role_component<role::data> {
 public:
  /// Returns the columns as `column_table::read` or `view` does, and the number of rows even if no
  /// column is requested. Throws for an unknown column or a bad cell.
  virtual optimizers::column_values read(
      const std::vector<optimizers::column_request>& requests) = 0;

  /// Reads all that `context.calls` need. `install` calls it once. Throws: std::exception.
  void load(const component_context& context);
  [[nodiscard]] const optimizers::column_values& loaded() const { return loaded_; }
  /// The rows that were left out because a cell is missing.
  [[nodiscard]] std::size_t dropped() const { return dropped_; }

  std::vector<tensor> call(const component_call& request) override;
  /// Saves the position of the batches and a hash of the rows. Other rows fail to restore.
  bool exchange(optimizers::state& saved) override;

 private:
  void drop_rows(const std::vector<bool>& required);
  [[nodiscard]] tensor design(const std::vector<std::size_t>& columns, bool intercept) const;
  std::vector<tensor> next_batch(const std::vector<std::size_t>& columns, std::size_t size);

  optimizers::column_values loaded_;
  std::size_t dropped_ = 0;
  std::map<const node*, std::vector<std::size_t>> columns_;  ///< Of each call, in `loaded_`.
  std::string hash_;                                         ///< Empty until it is needed.
  std::uint64_t seed_ = 0;
  std::uint64_t epoch_ = 0;
  std::uint64_t position_ = 0;
  std::vector<std::size_t> order_;  ///< Of the rows in this epoch; empty until it is needed.
};

}  // namespace starling::programs
