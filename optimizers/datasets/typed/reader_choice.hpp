#pragma once

#include <optional>
#include <span>
#include <string>

#include "optimizers/datasets/typed/profile.hpp"

// A new training names reader 3. A federation's plan that was signed with release 0.5.0 may name
// none, and so may a host of that release. Such hosts take reader 2, unless that would get their
// tables wrong. All of them must decide alike, so these rules never change.

namespace starling::optimizers {

/// Whether the options name reader 3, or need it.
bool needs_typed_reader(const starling::dataset::csv& options);
/// Whether the hosts' tables decide between readers 2 and 3.
bool may_change_reader(const starling::dataset::csv& options);

/// A remark that says what reader 2 would get wrong of these tables; none if nothing.
/// `schema`: what reader 3 has made of them.
std::optional<std::string> why_typed_reader(std::span<const site_profile> sites,
                                            const typed_schema& schema);

}  // namespace starling::optimizers
