#pragma once

#include <functional>
#include <memory>

#include "aggregation/rule.hpp"
#include "deploy/python/run/run_errors_driver.hpp"

namespace starling::python {

/// Makes rules that call `function(rows, origin, weights, byzantine)`, which returns the next
/// model. `rows` is a list of read-only arrays. An exception ends the run. Needs the GIL.
std::function<std::unique_ptr<aggregation::rule>()> python_rules(
    const object& function, const std::shared_ptr<trouble>& errors);

}  // namespace starling::python
