#pragma once

#include <map>
#include <string>
#include <string_view>

#include "optimizers/datasets/columns/column_table.hpp"
#include "optimizers/datasets/sources/typed_column.hpp"

namespace starling::optimizers {

/// Decides whether a request reads a labelled column by its labels or by its codes, never by both.
class label_reading {
 public:
  label_reading(const typed_column& column, const column_request& request,
                reader_version reader = {});

  /// What stands for a stored cell.
  [[nodiscard]] std::string_view text_of(std::string_view code);
  /// Whether that is a label, and not the cell itself.
  [[nodiscard]] bool gives_label(std::string_view code) const {
    return uses_labels_ && meanings_.contains(code);
  }
  /// Call it after the last cell.
  void add_remarks(column_values& to) const;

 private:
  struct meaning {
    std::string label;
    std::string text{};
    bool occurs = false;
  };

  [[nodiscard]] bool labels_are_numbers();

  const column_request& request_;
  std::map<std::string, meaning, std::less<>> meanings_;  ///< By code.
  bool uses_labels_ = false;
  bool uses_truth_ = false;
  bool has_unlabelled_ = false;
};

}  // namespace starling::optimizers
