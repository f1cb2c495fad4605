#pragma once

#include <map>
#include <string>

// Prometheus's text format for figures that are kept outside a registry. A name that ends with
// "_total" is a counter, and any other a gauge.

namespace starling::actors {

std::string metric_text(const std::string& name, const char* help, double value);

/// One series for each value of `label`.
std::string metric_text(const std::string& name, const char* help, const char* label,
                        const std::map<std::string, double>& series);

}  // namespace starling::actors
