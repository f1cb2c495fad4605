#pragma once

#include "deploy/server/federation/pages/controls.hpp"

namespace starling::deploy::federation {

// Entries of a site's record, for people.

/// A row for each entry: when, what, which run and project, and who did what and why.
table_rows record_table(const std::vector<json>& entries);
/// The table, with the whole text of each policy and of what each run was allowed to send.
std::string record_html(const std::string& site, const std::string& finding,
                        const std::vector<json>& entries);

}  // namespace starling::deploy::federation
