#pragma once

#include <filesystem>
#include <memory>
#include <optional>
#include <string>

#include "actors/core/plan/plug_ins.hpp"
#include "actors/privacy/ledger/known_data_driver.hpp"
#include "actors/privacy/ledger_store_driver.hpp"

// The ledger of a run that names none. See docs/guides/privacy.md.

namespace starling::actors {

/// The host that a process is. All empty where one process holds all nodes.
struct ledger_host {
  std::string name{};
  std::filesystem::path data{};  ///< Its `--data`.
};

/// Returns what the data of this process are recognised by. None for built-in data, and for a host
/// without nodes. It refers to the rows in `own`.
[[nodiscard]] std::optional<data_identity> identity_of_data(const swarm_options& options,
                                                            const plug_ins& own,
                                                            const ledger_host& host = {});
/// For data of which Starling knows nothing: the working directory and the swarm's name.
[[nodiscard]] data_identity identity_of_swarm(const swarm_options& options);
/// Visits each example with its target.
void visit_examples(const optimizers::dataset& examples, const row_visitor& visit);

/// Returns the data's ledger in the user's state folder, which all runs and hosts share.
///
/// Errors: a sentence, where that folder cannot be written.
messages::result<found_ledger, std::string> find_user_ledger(const swarm_options& options,
                                                             const data_identity& data);

struct default_ledger_request {
  std::optional<data_identity> data;
  ledger_host host{};
  /// The ledger beside the key, the checkpoint or a served training; may be empty.
  std::filesystem::path own{};
  /// Otherwise `own` is kept only if it exists, or if the data have no ledger.
  bool always_keeps_own = false;
};

struct opened_ledger {
  std::shared_ptr<ledger_store> store;
  std::string remark{};  ///< For the data's owner; may be empty.
};

/// Errors: a sentence, where a user's data would have no ledger that can be written.
messages::result<opened_ledger, std::string> open_default_ledger(
    const swarm_options& options, const default_ledger_request& request);

}  // namespace starling::actors
