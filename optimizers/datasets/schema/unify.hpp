#pragma once

#include <span>
#include <string>
#include <vector>

#include "messages/types/run_cause.hpp"
#include "optimizers/datasets/schema/member_schema.hpp"

namespace starling::optimizers {

/// Rewrites what sites have reported as if their rows had been read as one table:
///
/// - Names of columns, words and classes that differ in spelling alone get the one that most sites
///   have, unless a site has both. `True`, `yes` and `1` are one in a column of truth values.
/// - A column of truth values is one of numbers where another site has 0 and 1 in it.
/// - A column with one word at a site counts there, too, where it varies at another.
/// - A last column with one value is the label, unless the other sites contradict that.
///
/// Returns a line for each change, and for each site that shares no class or word with the others.
/// `causes` gets the latter. Changes nothing unless every site has a `summary`.
std::vector<std::string> unify_schemas(std::span<member_schema> sites,
                                       attributions* causes = nullptr);

}  // namespace starling::optimizers
