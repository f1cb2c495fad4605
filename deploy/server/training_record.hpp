#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "actors/core/plan/swarm_options.hpp"
#include "deploy/report/figures/report_input.hpp"
#include "deploy/server/api/web_json.hpp"

namespace starling::deploy {

/// What a server has to know of its last training after a restart. It is `training.json` in the
/// folder that also takes the report of a finished training.
struct training_record {
  std::string configuration;           ///< See `configuration_hash`.
  web_json set = web_json::object();   ///< The keys that the request for the training has set.
  web_json rule = web_json::object();  ///< The last change of its rule; empty: none.
  bool finished = false;               ///< Its report has been written.

  /// The record in `folder` if it is of this swarm, else a fresh one.
  static training_record read(const std::filesystem::path& folder, const swarm_options& options);
  /// Returns what went wrong, or nothing.
  [[nodiscard]] std::string write(const std::filesystem::path& folder) const;
};

/// Changes with the server's swarm file and flags, and when its data file is modified.
std::string configuration_hash(const swarm_options& options);

/// The report in `folder`, with its model's metadata; none where it cannot be read.
std::optional<report_input> read_finished_training(const std::filesystem::path& folder);

}  // namespace starling::deploy
