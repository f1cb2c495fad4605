#pragma once

#include <atomic>
#include <filesystem>
#include <memory>
#include <string>

#include "actors/core/plan/plan.hpp"
#include "actors/network/host/settings/host_settings.hpp"
#include "messages/types/result.hpp"
#include "optimizers/core/data/dataset.hpp"

namespace starling::actors {

/// Whether each host has data of its own, which no other sees: `data.path` has "{host}" in it.
bool hosts_have_own_data(const swarm_options& o);

/// What hosts need of a plan to meet before there are data. Throws: invalid_swarm, where there is
/// no such topology.
plan plan_without_data(const swarm_options& o);

/// What this host learns from, as all hosts have agreed to read their data.
struct host_data {
  optimizers::data_split examples;  ///< `members`: by host; the others' have no examples here.
  std::shared_ptr<const messages::notices> notices;  ///< For `host_settings`.
};

/// Why there are no data to learn from.
struct no_host_data {
  std::string why;
  bool alone = false;  ///< The others did not come, or the waiting for them was ended.
  attribution cause{alone ? run_cause::hosts_missing : run_cause::tables_differ};
};

/// Reads this host's own table and agrees with the others on columns, words, classes and scale. Of
/// the rows themselves nothing leaves this process; `schema_to_tell` says what does. Blocks.
///
/// `shared`: any plan with a home. `own`: the table; empty: where `data.path` says.
/// Errors: a table that cannot be read; a table for each host, where they differ; as of
///         `exchange_notices`.
messages::result<host_data, no_host_data> agree_on_data(std::shared_ptr<const plan> shared,
                                                        const host_settings& settings,
                                                        const std::filesystem::path& own,
                                                        const std::atomic<bool>& interrupt);

/// The same for examples that a program has in memory. They are only compared, see `example_form`.
messages::result<host_data, no_host_data> agree_on_examples(
    const std::shared_ptr<const plan>& shared, const host_settings& settings,
    const optimizers::data_split& own, const std::atomic<bool>& interrupt);

}  // namespace starling::actors
