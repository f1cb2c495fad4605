#pragma once

#include "actors/federation/format/run_messages.hpp"

namespace starling::actors::federation {

/// A researcher's signed request to delete a run.
struct deletion_request {
  std::string run;
  std::string signer;
  std::string reason;

  static deletion_request read(const json& document);

  /// The name that has or had the signer's key; empty if there is none.
  [[nodiscard]] std::string author(const roster& members) const;
  /// Rejects a signer who has not shared the run at any time since `submitted`. The hub has
  /// judged the request when it was made, and its author may have left since.
  void require_right(const roster& members, const std::string& project_name,
                     const std::string& owner, wall_time submitted) const;
};

/// What a hub remembers of a deleted run.
struct deleted_run {
  std::string id;
  json request;  ///< Null: the operator or the retention has deleted it, at the hub only.
  std::string project{};
  std::string researcher{};  ///< Empty if the hub has not known the plan, or was of release 0.4.0.
  std::map<std::string, json> receipts{};  ///< By site; null until it has confirmed.

  static deleted_run of(const run_plan& plan, const json& request);
};

/// A site's statement that it has no files of a run.
[[nodiscard]] json sign_receipt(const std::string& run, wall_time at,
                                const messages::identity& site);
/// Returns the run. Rejects a receipt that no key of `site` has signed.
std::string read_receipt(const json& document, const std::string& site, const roster& members);

}  // namespace starling::actors::federation
