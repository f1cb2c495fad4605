#pragma once

// Compares what `install` has derived with the site's policy. Each check throws install_error.

#include <map>
#include <string>

#include "actors/program/part/install.hpp"
#include "actors/program/part/part_state.hpp"
#include "optimizers/programs/graph/passport.hpp"

namespace starling::programs {

using slot_bindings = std::map<std::string, binding>;

/// `public_message` empty: the message may leave the site.
[[noreturn]] void reject_install(install_fault kind, const std::string& message,
                                 const std::string& public_message = {},
                                 attribution why = {run_cause::program_rejected});

/// Columns, reveal and components. Also records the sums that the cell rule applies to.
void check_permissions(part_state& state, const slot_bindings& bindings, const derived_part& each);
/// Memory and work.
void check_cost(const part_state& state);
/// The budget and the parameters per row, which depend on the number of rows.
void check_amounts(part_state& state);

/// Filters and columns that single out few rows, and the number of categories.
void check_columns(part_state& state);

/// The operation and the types of its inputs. It may also throw program_error.
void check_call(const derived_part& part, const node& call, const component_type& type);

/// Gives the operators that depend on the policy their attributes, which no file can set.
void apply_policy(const site_policy& policy, derived_part& to, bool on_total = false);

/// Reads the columns of all slots at once, and compares them with the dictionary of a study.
void check_variables(part_state& state, const optimizers::column_table& table);
/// Compares the rows that the slots read with each other.
void check_cohorts(part_state& state, const install_settings& settings);

}  // namespace starling::programs
