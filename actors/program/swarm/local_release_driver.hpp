#pragma once

#include <span>
#include <string>
#include <string_view>

#include "actors/privacy/ledger/known_data_driver.hpp"
#include "actors/program/part/local_run.hpp"

namespace starling::programs {

/// A Gaussian release whose noise multiplier is the inverse root of `precision`. Programs have no
/// budget, so only a ledger's own limit refuses it.
[[nodiscard]] optimizers::ledger_charge charge_of_release(double precision);

/// Recognises the sites' tables and examples by their rows, as lines of CSV. It refers to `sites`.
[[nodiscard]] actors::data_identity identity_of_rows(std::span<const local_site> sites);

/// After `run_locally` has succeeded: charges a program with noise to the default ledger of the
/// sites' rows. Returns why its result must not be shown; otherwise empty.
[[nodiscard]] std::string record_local_release(std::string_view file,
                                               std::span<const local_site> sites);

}  // namespace starling::programs
