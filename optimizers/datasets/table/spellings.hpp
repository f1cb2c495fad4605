#pragma once

#include <string>
#include <vector>

#include "optimizers/datasets/table/table_values.hpp"

namespace starling::optimizers {

/// Takes words of a column that differ only in letter case or in a point at the end for one, as
/// most rows write it, and says so. Columns that the user chose stay, and so do single letters.
/// `booleans`: in a column of truth values, `True`, `yes` and `1` are one word, too.
std::vector<std::string> merge_spellings(table_values& table, bool booleans = true);

/// Whether each word is a truth value or stands for a missing one.
bool are_booleans(const std::vector<std::string>& words);

}  // namespace starling::optimizers
