#pragma once

#include <set>

#include "actors/federation/format/record_claim.hpp"
#include "actors/federation/site/site_decisions.hpp"

namespace starling::actors::federation {

/// What a site's record says of one run.
struct recorded_run {
  std::string id;
  std::string name;
  std::string researcher;  ///< Empty: no valid request is recorded.
  std::string project;
  std::string dataset;
  std::string kind;
  site_state state = site_state::unknown;
  std::string reason;
  std::uint64_t round = 0;
  wall_time submitted = 0;
  wall_time changed = 0;  ///< When the site last worked on it. Retention counts from here.
  double epsilon = 0;     ///< Charged to its project's share.
  bool deleted = false;
  json deletion{};  ///< The request, if a researcher has had it deleted.

  NLOHMANN_DEFINE_TYPE_INTRUSIVE(recorded_run, id, name, researcher, project, dataset, kind, state,
                                 reason, round, submitted, deleted)

  [[nodiscard]] bool has_ended() const {
    return state != site_state::pending && state != site_state::ready &&
           state != site_state::running;
  }
};

/// An entry for a site's record; see docs/reference/site-record.md.
json record_entry(const char* type, const std::string& run, const std::string& project_name,
                  json fields);
json request_entry(const run_plan& plan, const json& document, const roster& members);

/// What follows from the entries of a site's record.
class site_history {
 public:
  void add(const json& entry, wall_time time);

  /// Empty for an unknown run.
  [[nodiscard]] const recorded_run& of(const std::string& run) const;
  /// Oldest first.
  [[nodiscard]] const std::vector<recorded_run>& runs() const { return runs_; }
  [[nodiscard]] const site_decisions& decisions() const { return decisions_; }
  [[nodiscard]] double spent_by(const std::string& project_name) const;
  /// By project.
  [[nodiscard]] const std::map<std::string, double>& spent() const { return spent_; }
  /// The part of that which lost entries have spent.
  [[nodiscard]] double spent_in_gaps() const { return spent_in_gaps_; }
  /// The entry for what the site has signed and this record lacks; null if that is nothing, or
  /// recorded already. `tree`: of its lines. Rejects a document that is not the site's.
  [[nodiscard]] json gap_entry(const json& signed_head, const messages::merkle_tree& tree,
                               const messages::identity& site) const;
  /// The runs that are not deleted, and have been idle for `retention`. 0 keeps them all.
  [[nodiscard]] names due(wall_time retention, wall_time now) const;
  /// Whether an entry of the type `policy` or `catalogue` repeats the last one.
  [[nodiscard]] bool repeats(const json& entry) const;

 private:
  void add_gap(const json& entry);

  site_decisions decisions_;
  std::set<std::string> gaps_;  ///< The signatures of the heads that have shown them.
  double spent_in_gaps_ = 0;
  std::vector<recorded_run> runs_;
  std::map<std::string, std::size_t> positions_;
  std::map<std::string, double> spent_;
  std::map<std::string, json> contents_{{"catalogue", json::object()}};
};

}  // namespace starling::actors::federation
