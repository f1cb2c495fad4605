#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "messages/vocabulary/host_messages.hpp"
#include "optimizers/datasets/typed/typed_examples.hpp"

// How hosts come to one typed schema from their notices.

namespace starling::actors {

/// `lies`: as the host of a simulated adversary does.
optimizers::table_profile profile_to_tell(optimizers::table_profile own, bool with_class_counts,
                                          bool lies);

/// For a site with a disclosure policy, which may forbid even the names of the other columns.
void hide_excluded_columns(optimizers::table_profile& own, const std::string& group);

/// Whether the inputs by reader 2 name a value of a column that the profile keeps silent on.
bool names_identifiers(const optimizers::table_schema& by_names,
                       const optimizers::table_profile& profile);

struct schema_failure {
  std::string why;
  attribution cause{run_cause::tables_differ};
};

/// This host's examples, if the run takes reader 3; all hosts decide that alike.
///
/// `authors`: the names of the hosts, by number. `own`: null where this host has not read its table
/// by reader 3, or has none. It is consumed.
messages::result<std::optional<optimizers::data_split>, schema_failure> typed_examples_of_host(
    const messages::notices& said, std::span<const std::string> authors,
    optimizers::typed_site* own, bool has_table, const dataset::csv& options, std::uint64_t seed);

}  // namespace starling::actors
