#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "actors/federation/format/project.hpp"
#include "actors/jobs/format/signed_document.hpp"

namespace starling::actors::federation {

using json = json_value;

/// All of the federation rejects input this way.
inline void require(bool holds, const std::string& otherwise) {
  if (!holds) throw std::invalid_argument(otherwise);
}

/// Returns why `work` has rejected its input; empty if it has not. A failed assertion passes
/// through.
std::string rejection_by(const std::function<void()>& work);

/// Members and data sets have names that are safe in paths, labels and manifests.
void require_name(const std::string& name);

inline constexpr std::size_t members_max = 2000;

struct roster_entry {
  std::string peer;
  std::string role;                   ///< site, researcher or removed.
  std::int64_t changed = 0;           ///< Milliseconds since 1970.
  std::vector<std::string> former{};  ///< The earlier keys of this name.

  NLOHMANN_DEFINE_TYPE_INTRUSIVE_WITH_DEFAULT(roster_entry, peer, role, changed, former)
};

/// Who belongs to a federation, as its authority has signed. After a restore, the authority may
/// have signed rosters that contradict each other; this merges them by member, and keeps every
/// removal.
struct roster {
  std::uint64_t version = 0;
  std::map<std::string, roster_entry> members;
  json document;               ///< The one with the highest version.
  std::vector<json> unmerged;  ///< Others that know more of some member.
  std::map<std::string, project> projects{};

  static roster read(const json& document, const std::string& authority);

  /// Whether it knows of each member at least what `other` does.
  [[nodiscard]] bool covers(const roster& other) const;
  /// Takes a roster from `read`. Returns whether anything has changed. Given the authority's key,
  /// it signs a new version where the two contradict each other.
  bool absorb(const roster& other, const messages::identity* authority = nullptr);
  [[nodiscard]] std::vector<json> documents() const;

  [[nodiscard]] bool has(const std::string& name, const std::string& peer,
                         std::string_view role) const;
  /// Whether the name has this key, or has had it.
  [[nodiscard]] bool has_had(const std::string& name, const std::string& peer) const;
  /// Whether a run of `owner` is also this researcher's. Without a project, it is the owner's
  /// alone.
  [[nodiscard]] bool shares_run(const std::string& researcher, const std::string& project_name,
                                const std::string& owner) const;
  /// Rejects an unknown project, and a researcher who is not in it.
  const project& require_project(const std::string& name, const std::string& researcher) const;
  /// Empty unless the peer is a member in this role.
  [[nodiscard]] std::string name_of(const std::string& peer, std::string_view role) const;

  /// An invitation holds only if it was issued after the last change to this name, so once.
  void admit(const std::string& name, const roster_entry& entry, std::int64_t invited);
  void remove(const std::string& name, std::int64_t now);
  /// Makes the changes the next version.
  void sign(const messages::identity& authority);
};

}  // namespace starling::actors::federation
