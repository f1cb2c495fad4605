#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/privacy/ledger/known_data_driver.hpp"
#include "actors/program/part/local_run.hpp"

namespace starling::programs {

/// Runs the centre and all sites of a compiled file on the calling thread, on virtual time. A
/// program with noise is first charged to the default ledger of the sites' rows.
messages::result<local_run_result, local_run_error> run_locally(
    std::string_view file, const std::vector<local_site>& sites,
    const local_run_options& options = {});

/// A Gaussian release whose noise multiplier is the inverse root of `precision`. Programs have no
/// budget, so only a ledger's own limit refuses it.
[[nodiscard]] optimizers::ledger_charge charge_of_release(double precision);

/// Recognises the sites' tables and examples by their rows, as lines of CSV. It refers to `sites`.
[[nodiscard]] actors::data_identity identity_of_rows(std::span<const local_site> sites);

/// Charges a program with noise to the default ledger of the sites' rows. A loop of one's own calls
/// it after `install`. Returns why the parts must not run; otherwise empty.
[[nodiscard]] std::string record_local_release(std::string_view file,
                                               std::span<const local_site> sites);

}  // namespace starling::programs
