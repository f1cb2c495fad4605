#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "actors/program/part/part.hpp"
#include "actors/program/part/site_policy.hpp"
#include "actors/program/roles/roster.hpp"
#include "messages/types/result.hpp"
#include "messages/types/run_cause.hpp"
#include "optimizers/datasets/columns/column_table.hpp"

namespace starling::programs {

struct install_settings {
  /// What the component `csv_table` reads, unless `tables` has an entry for its slot.
  std::optional<optimizers::column_table> table{};
  std::map<std::string, optimizers::column_table> tables{};
  /// What the component `dataset` reads.
  std::shared_ptr<const optimizers::dataset> examples{};
  site_policy policy{};
  /// Settings of components, by slot and name. They override those in the program.
  std::map<std::string, std::map<std::string, std::string>> components{};
  std::uint64_t seed = 0;  ///< The same at every peer.
  /// The `program_file_hash` of each file that may run; none: any file may.
  std::optional<std::set<std::string>> approved{};
  /// Its owner masks each sum. A site then withdraws from no analysis, since its zeros would leave
  /// the others' sums less hidden.
  bool is_masked = false;
  /// Above 0, the part applies no cell rule to a sum. It counts the rows of each cell up to this
  /// number, and its owner must check their totals: see `part_message::cells`.
  std::size_t total_cell = 0;
  bool resumes = false;  ///< Its owner will restore it from a checkpoint.
};

enum class install_fault : std::uint8_t {
  malformed,             ///< The file is no valid program.
  not_compiled,          ///< It has no passport.
  wrong_version,         ///< Its passport is of another format version.
  no_target,             ///< No part was asked for.
  unknown_target,        ///< The file has no such part; the message lists those that it has.
  bad_roster,            ///< The roster does not fit the file, or does not give this peer the part.
  bad_bindings,          ///< The table of bindings is unreadable, incomplete or has a wrong role.
  conflicting_bindings,  ///< One slot is bound to two components.
  unknown_component,
  unknown_operator,
  missing_setting,
  mistyped_setting,     ///< Also a setting or slot that does not exist.
  failed_construction,  ///< A component has rejected its settings or its data.
  not_approved,
  leak,      ///< The message has the path from the column to the exit.
  policy,    ///< The program needs something that the site's policy does not allow.
  too_large  ///< It may need more memory or work than the policy allows.
};
std::string_view to_string(install_fault kind);

struct install_error {
  install_fault kind = install_fault::malformed;
  std::string message{};         ///< May quote the table: show it at the site only.
  std::string public_message{};  ///< Depends only on the program, the policy and the roster.
  attribution why{run_cause::program_rejected};
};

/// BLAKE2b-256 of the bytes, in hexadecimal.
std::string program_file_hash(std::string_view file);

/// Checks the parts `targets` of a compiled file without trusting its passport, constructs their
/// components and reads their tables. Nothing is sent before the first poll.
messages::result<part, install_error> install(messages::node_id me, const roster& peers,
                                              std::string_view file,
                                              const std::vector<std::string>& targets,
                                              const install_settings& settings);
/// Installs all parts that the roster gives to `me`. A peer that has none finishes at once.
messages::result<part, install_error> install(messages::node_id me, const roster& peers,
                                              std::string_view file,
                                              const install_settings& settings);

}  // namespace starling::programs
