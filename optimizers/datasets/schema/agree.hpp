#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/datasets/schema/member_schema.hpp"
#include "optimizers/datasets/table/column_roles.hpp"  // told_rows_min

namespace starling::optimizers {

/// One schema for all, and what is worth a look.
struct joint_schema {
  table_schema schema;
  std::vector<std::string> remarks;
  /// Shape: classes, summed over the members; empty unless all have reported theirs.
  std::vector<std::uint64_t> class_counts{};
  attributions causes{};  ///< Of `remarks`.
};

/// Unifies the members' spellings (`unify_schemas`) and compares their units (`compare_units`).
/// Then takes the columns that more than half of the members have, every word and class that one of
/// them tells, and for each number the median of the members' means and deviations: with three
/// members or more, one that lies moves no scale beyond what honest ones have.
///
/// Errors: a line for each member, where the label or the kind of a column differs; one class
///         in all.
messages::result<joint_schema, std::string> agree(std::span<const member_schema> members,
                                                  starling::dataset::scaling how);

}  // namespace starling::optimizers
