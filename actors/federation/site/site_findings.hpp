#pragma once

#include <string_view>

#include "messages/types/run_cause.hpp"

namespace starling::actors::federation {

// Warnings about how a run has used a site's data. Each has a sentence of its own, and none depends
// on a cell, so they also leave with private and masked results.

attribution raw_file_read();
attribution cohort_ignored();
attribution other_cohort();
attribution trained_rows_scored();
attribution unknown_model();

/// Empty for any other warning.
std::string_view sentence_of_finding(const attribution& why);

}  // namespace starling::actors::federation
