#pragma once

#include "actors/federation/site/site_events.hpp"
#include "deploy/server/federation/plan/site_file.hpp"

namespace starling::deploy::federation {

// What a site's table says about a plan. Nothing here throws: a finding goes to the steward, and
// into `plan_review::objection`, which the site's core holds back until the run is approved.

/// Of the whole table, without a plan's cohort.
struct table_facts {
  names columns;
  bool has_rows = true;                    ///< False: only its header can be read.
  std::vector<std::size_t> identifying{};  ///< Positions in `columns`.
  std::optional<std::size_t> person{};
  /// By a number of people that the policy names: the rows that are sure to be of so many.
  std::map<std::size_t, std::size_t> rows_for_people{};

  [[nodiscard]] names identifying_names() const;
  [[nodiscard]] std::size_t rows_for(std::size_t people) const;
};

struct named_column {
  std::string term;          ///< The key or the option that names it.
  bool is_required = true;   ///< False: the host reports that the table lacks it.
  bool only_groups = false;  ///< It says which rows belong together, and no value of it is used.
};

struct plan_columns {
  std::map<std::string, named_column> named{};
  bool reads_all = false;
  names dropped{};  ///< The exceptions to `reads_all`.
  /// Whether `reads_all` spares the columns that may identify people. Only reader 3 can.
  bool drops_identifiers = false;
  bool is_code = false;  ///< It gets the file as it is, and the steward has read it.
};

/// Why the table does not allow a plan with these columns; empty if it does. A run that has begun
/// is past the question whether the table has them.
std::string objection_of(const table_facts& table, const plan_columns& columns, bool has_begun);

/// For the steward: the columns that the plan reads, and what a cell is where people repeat.
std::string columns_disclosure(const plan_columns& columns,
                               const std::optional<table_facts>& table);

}  // namespace starling::deploy::federation
