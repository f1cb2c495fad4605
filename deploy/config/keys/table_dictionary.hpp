#pragma once

#include "deploy/config/value.hpp"
#include "optimizers/data_options.hpp"

namespace starling::deploy {

/// A value on one line, in YAML's flow style.
std::string flow_text(const node& value);

value<std::vector<dataset::variable>> dictionary();
value<std::vector<dataset::derived_column>> derived_columns();

}  // namespace starling::deploy
