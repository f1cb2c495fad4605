#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "actors/core/plan/swarm_options.hpp"
#include "messages/types/result.hpp"
#include "optimizers/core/data/partition.hpp"
#include "optimizers/datasets/schema/member_tables.hpp"

// The data of a private run: no statistic of the rows shapes the model, the examples or the shares.

namespace starling::actors {

/// Loads the data of the options or, if there are `sites`, theirs, one after the other.
///
/// Errors: as of `load_declared`; sites whose inputs or classes differ.
messages::result<optimizers::data_split, optimizers::data_error> load_private_data(
    const swarm_options& options, std::span<const optimizers::member_table> sites);

/// Returns all that a host tells the others about its data: a hash of the declared inputs, classes
/// and scales. Hosts can train together if theirs are equal.
[[nodiscard]] std::vector<std::uint8_t> public_schema_hash(const optimizers::data_split& data);

/// Divides the training rows among the contributing nodes by each row's own draw. A site's rows
/// stay with its nodes. Throws: invalid_swarm.
[[nodiscard]] optimizers::shares private_shares(const optimizers::data_split& data,
                                                const swarm_options& options,
                                                std::size_t contributors);

}  // namespace starling::actors
