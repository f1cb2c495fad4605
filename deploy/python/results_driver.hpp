#pragma once

#include "actors/core/reports/run_result.hpp"
#include "deploy/python/object_driver.hpp"

namespace starling::python {

/// One entry of `Result.history`.
object dict_of(const round_report& r);
/// `Result.figures`, with the history and the flat model.
object object_of(const optimizers::variable_value& value);
object dict_of(const run_result& r);

}  // namespace starling::python
