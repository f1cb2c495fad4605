#pragma once

#include "actors/federation/format/roster.hpp"
#include "messages/audit/merkle_tree.hpp"

namespace starling::actors::federation {

/// What a site signs of its record. The hub keeps the latest, and returns it in its greeting.
struct record_claim {
  messages::tree_head head;             ///< Up to the latest decision.
  std::map<std::string, double> spent;  ///< Epsilon, by project.

  /// Rejects one that `site` has not signed.
  static record_claim read(const json& document, const messages::identity& site);
  [[nodiscard]] json sign(const messages::identity& site) const;
};

}  // namespace starling::actors::federation
