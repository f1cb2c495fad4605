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
  /// Those of `loaded`.
  [[nodiscard]] const std::vector<optimizers::column_request>& requests() const {
    return requests_;
  }
  [[nodiscard]] const std::vector<std::uint64_t>& excluded_lines() const { return excluded_lines_; }
  [[nodiscard]] const auto& incomplete_lines() const { return incomplete_lines_; }
  /// The parts of a `Cohort` that set fewer rows apart than the smallest cell, with how many.
  [[nodiscard]] const std::map<std::string, std::size_t>& singled_out() const {
    return singled_out_;
  }
  /// Whether only `NoisySums` reads it.
  [[nodiscard]] bool is_private() const { return is_private_; }

  std::vector<tensor> call(const component_call& request) override;
  /// Saves the position of the batches and a hash of the rows. Other rows fail to restore.
  bool exchange(optimizers::state& saved) override;

 private:
  void read_requests(const component_context& context);
  void remark_on_columns(const component_context& context);
  void drop_rows(const std::vector<bool>& required);
  [[nodiscard]] tensor design(const std::vector<std::size_t>& columns, bool intercept) const;
  std::vector<tensor> next_batch(const std::vector<std::size_t>& columns, std::size_t size);

  optimizers::column_values loaded_;
  std::vector<optimizers::column_request> requests_;
  std::vector<std::uint64_t> excluded_lines_;
  std::map<std::string, std::vector<std::uint64_t>> incomplete_lines_;
  std::map<std::string, std::size_t> singled_out_;
  bool is_private_ = false;
  std::size_t dropped_ = 0;
  std::map<const node*, std::vector<std::size_t>> columns_;  ///< Of each call, in `loaded_`.
  std::string hash_;                                         ///< Empty until it is needed.
  std::uint64_t seed_ = 0;
  std::uint64_t epoch_ = 0;
  std::uint64_t position_ = 0;
  std::vector<std::size_t> order_;  ///< Of the rows in this epoch; empty until it is needed.
};

}  // namespace starling::programs
