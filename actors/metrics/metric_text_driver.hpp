#pragma once

#include <map>
#include <string>
#include <vector>

// Prometheus's text format for figures that are kept outside a registry. A name that ends with
// "_total" is a counter, and any other a gauge.

namespace starling::actors {

std::string metric_text(const std::string& name, const char* help, double value);

/// One series for each value of `label`.
std::string metric_text(const std::string& name, const char* help, const char* label,
                        const std::map<std::string, double>& series);

/// By the values of the labels.
using labelled_series = std::map<std::vector<std::string>, double>;
std::string labelled_metric_text(const std::string& name, const char* help,
                                 const std::vector<std::string>& labels,
                                 const labelled_series& series);

/// What every long-lived process shows.
std::string build_metric_text();

}  // namespace starling::actors
