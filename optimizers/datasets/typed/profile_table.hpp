#pragma once

#include "optimizers/datasets/typed/profile.hpp"
#include "optimizers/datasets/typed/typed_table.hpp"

namespace starling::optimizers {

/// Describes a table within its disclosure policy: a value is named, and a column has moments, only
/// with three people, and with `smallest_cell`. An identifier has neither. `is_whole`: nobody else
/// hears it, so one row is enough for a class.
///
/// Errors: an unknown column in the options; a few words among many numbers; no row with a label;
///         with `smallest_cell`, a label that identifies people, or a cohort of too few.
messages::result<table_profile, data_error> profile_table(typed_table& table, bool is_whole);

}  // namespace starling::optimizers
