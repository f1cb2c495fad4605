#pragma once

#include <set>

#include "actors/federation/format/run_messages.hpp"

namespace starling::actors::federation {

/// Of a site's record. In version 1, the decisions were files beside it.
inline constexpr int site_record_version = 2;

/// The approval or denial of a run.
struct run_decision {
  std::uint64_t entry = 0;  ///< Its index in the record, by which a later decision overrules it.
  bool approves = false;
  std::string by{};
  wall_time time = 0;
  std::string reason{};
  std::string scope{};  ///< The `plan_review::scope` that was approved; empty: it is unknown.
};

enum class decision_effect : unsigned char { fresh, repeats, contradicts };

/// The stewards' decisions that are in force, as they follow from a site's record.
struct site_decisions {
  struct approval {
    std::string run;  ///< With which it was given.
    std::string by;
    wall_time time = 0;

    NLOHMANN_DEFINE_TYPE_INTRUSIVE(approval, run, by, time)
  };

  int version = 0;                              ///< 0: the record has not begun.
  std::map<std::string, approval> approved;     ///< By what `plan_review::needs` names.
  std::map<std::string, std::string> denied;    ///< The reason, by run.
  std::map<std::string, std::string> stewards;  ///< The hash of each one's token, or empty.
  std::map<std::string, run_decision> latest;   ///< By run.
  bool has_gap = false;  ///< The record has lost entries, and no steward has looked since.

  void add(const json& entry, wall_time time);
  /// What a decision on `run` would be to its latest one. `needs`: all that the run needs.
  [[nodiscard]] decision_effect effect_of(const std::string& run, bool approves,
                                          const std::set<std::string>& needs) const;
};

inline constexpr const char* gap_problem =
    "the record lacks decisions that this site has signed, as after a restore; repeat your changes "
    "since the "
    "backup, and then run `starling site reconcile`; nothing runs until then";

/// Whether a site that loses this entry might do what it must not.
[[nodiscard]] bool is_decision(const json& entry);

}  // namespace starling::actors::federation
