#pragma once

#include <array>
#include <optional>
#include <vector>

#include "deploy/server/federation/plan/roster.hpp"

namespace starling::deploy::federation {

using names = std::vector<std::string>;

/// Files by their relative path, each as the SHA-256 of its pieces.
using file_list = std::map<std::string, names>;

inline constexpr std::size_t piece_bytes = 4 << 20;
inline constexpr std::size_t plan_bytes_max = 128 << 10;
inline constexpr std::size_t active_runs_max = 1000;

/// At most 1,024 pieces, and no path that leaves its folder.
void require_files(const file_list& files);

/// What a researcher signs. See docs/protocols/federation.md.
struct run_plan {
  std::string federation;  ///< The authority's peer id.
  std::uint64_t roster_version = 0;
  std::string researcher;
  std::string nonce;
  std::string label;
  std::string kind = "training";  ///< Or statistics, evaluation, client or flower.
  std::string dataset;
  names sites;  ///< The first that takes part holds the root or the centre.
  std::map<std::string, std::string> peers;
  std::size_t minimum = 0;
  json settings = json::object();  ///< Keys of the swarm file, by their dotted path.
  json config = json::object();    ///< Numbers and booleans for Python code.
  file_list files;

  NLOHMANN_DEFINE_TYPE_INTRUSIVE(run_plan, federation, roster_version, researcher, nonce, label,
                                 kind, dataset, sites, peers, minimum, settings, config, files)

  std::string id;  ///< This and the signer follow from the document.
  std::string signer;

  /// Checks the signature, the form and the limits; not the members or the settings.
  static run_plan read(const json& document);

  [[nodiscard]] bool has_code() const { return kind == "client" || kind == "flower"; }
  [[nodiscard]] bool trains_in_swarm() const { return kind == "training" || kind == "client"; }

  /// The researcher and these sites must be members, with the keys that the plan names.
  void require_members(const roster& current, const names& taking_part) const;
  /// Enough of the plan's sites, in its order.
  void require_selection(const names& taking_part) const;
  /// Returns the statement, which that site must have signed for this plan.
  [[nodiscard]] json signed_by_site(const char* type, const std::string& site,
                                    const json& document) const;
};

inline std::string short_id(const std::string& id) {
  return id.substr(0, 12);
}

/// Round, loss and accuracy. The accuracy is negative where there is none.
using curve_points = std::vector<std::array<double, 3>>;
inline constexpr std::size_t curve_points_max = 200;

/// What the hub tells the sites of a run, whenever it changes.
struct run_order {
  std::string id;
  json plan;
  std::string state = "waiting";  ///< Or running, finished, failed, denied or stopped.
  std::uint64_t attempt = 1;
  names sites;  ///< Those that take part; fixed when it first runs.
  std::map<std::string, json> approvals;

  NLOHMANN_DEFINE_TYPE_INTRUSIVE(run_order, id, plan, state, attempt, sites, approvals)

  [[nodiscard]] bool is_active() const { return state == "waiting" || state == "running"; }
};

/// What a site tells the hub of a run, whenever it changes.
struct run_status {
  std::string id;
  std::uint64_t attempt = 0;
  std::string state;  ///< pending, denied, ready, running, failed or finished.
  std::string reason;
  json approval;
  json result;
  std::uint64_t round = 0;
  curve_points curve;
  std::map<std::string, double> phases;  ///< Mean seconds of a round.
  std::string slowest;

  NLOHMANN_DEFINE_TYPE_INTRUSIVE(run_status, id, attempt, state, reason, approval, result, round,
                                 curve, phases, slowest)
};

struct dataset_offer {
  double budget = 0;  ///< Epsilon; 0: no limit.
  double spent = 0;

  NLOHMANN_DEFINE_TYPE_INTRUSIVE(dataset_offer, budget, spent)
};

/// What a site tells the hub of itself.
struct site_offer {
  std::map<std::string, dataset_offer> datasets;
  std::size_t parallel_runs = 0;

  NLOHMANN_DEFINE_TYPE_INTRUSIVE(site_offer, datasets, parallel_runs)
};

}  // namespace starling::deploy::federation
