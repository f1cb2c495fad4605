#pragma once

#include <cstdint>
#include <map>
#include <stdexcept>
#include <string>
#include <string_view>

#include "actors/jobs/format/signed_document.hpp"

namespace starling::deploy::federation {

using json = actors::json_value;

/// All of the federation rejects input this way.
inline void require(bool holds, const std::string& otherwise) {
  if (!holds) throw std::invalid_argument(otherwise);
}

/// Members and data sets have names that are safe in paths, labels and manifests.
void require_name(const std::string& name);

inline constexpr std::size_t members_max = 2000;

struct roster_entry {
  std::string peer;
  std::string role;          ///< site, researcher or removed.
  std::int64_t changed = 0;  ///< Milliseconds since 1970.

  NLOHMANN_DEFINE_TYPE_INTRUSIVE(roster_entry, peer, role, changed)
};

/// Who belongs to a federation, as its authority has signed.
struct roster {
  std::uint64_t version = 0;
  std::map<std::string, roster_entry> members;
  json document;

  static roster read(const json& document, const std::string& authority);

  [[nodiscard]] bool has(const std::string& name, const std::string& peer,
                         std::string_view role) const;
  /// Empty unless the peer is a member in this role.
  [[nodiscard]] std::string name_of(const std::string& peer, std::string_view role) const;

  /// An invitation holds only if it was issued after the last change to this name, so once.
  void admit(const std::string& name, const roster_entry& entry, std::int64_t invited);
  void remove(const std::string& name, std::int64_t now);
  /// Makes the changes the next version.
  void sign(const messages::identity& authority);
};

}  // namespace starling::deploy::federation
