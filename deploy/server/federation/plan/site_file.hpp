#pragma once

#include <filesystem>

#include "actors/core/plan/swarm_options.hpp"
#include "actors/federation/site/grants.hpp"
#include "deploy/config/document.hpp"
#include "deploy/server/federation/plan/federation_names.hpp"

namespace starling::deploy::federation {

struct site_dataset {
  std::filesystem::path path;
  std::string kind = "csv";
  double epsilon = 0;            ///< The budget of all runs together; 0: none.
  names columns;                 ///< Empty: all may be used.
  json format = json::object();  ///< Keys of `data` that say how the file is read.
  json factors = json::array();  ///< As in `data.columns`.
  std::string variables;         ///< Its mapping, as text. Readers take it from the file.
  std::string version;
  bool catalogue = false;                       ///< Whether the hub learns its variables.
  std::vector<std::filesystem::path> mounts{};  ///< Where its symbolic links lead.
};

/// The defaults deny every run.
struct site_rules {
  names researchers;
  names allow;
  bool automatic = false;
  bool automatic_members = true;
  bool secure_aggregation = false;
  double epsilon_max = 0;  ///< Of one run; 0: runs need not be private.
  double delta = 1e-5;
  std::size_t minimum_sites = 2;
  std::size_t smallest_cell = 5;
  std::string statistics = "default";  ///< The base of the policy for programs.
  std::size_t statistics_cell = 5;
  bool total_cells = false;
  bool checks = true;  ///< Whether a check may read cells.
  std::size_t parallel_runs = 2;
  std::size_t cores = 0;
  std::size_t memory_mb = 0;
  std::filesystem::path python;
  std::size_t ranks = 1;  ///< The processes of a script's node.
  bool isolation = true;
  std::size_t processes = 256;  ///< Of an isolated run.
  std::filesystem::path models;
  wall_time retention = 0;
  site_grants projects;
  std::optional<names> datasets;  ///< This and `people` are for plans without a project.
  std::map<std::string, personal_limits> people;
  std::vector<std::filesystem::path> mounts{};  ///< What isolated code may read besides.
  names variables{};  ///< For isolated code: NAME=VALUE, or NAME for the site's own value.

  /// A project with a share of privacy has only private runs.
  [[nodiscard]] site_rules for_project(const std::string& name) const;
};

/// site.yaml; see docs/reference/site-file.md.
struct site_file {
  std::map<std::string, site_dataset> datasets;
  site_rules policy;
  std::string direct;  ///< HOST:PORT at which other sites reach this one; empty: through the hub.

  compliance_options compliance;

  [[nodiscard]] site_grants grants() const;
  [[nodiscard]] bool allows_code() const;
  /// Paths are relative to the folder of `file`.
  static site_file read(const node& document, const std::filesystem::path& file);
};

}  // namespace starling::deploy::federation
