#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "messages/audit/signed_note.hpp"
#include "messages/types/result.hpp"

namespace starling::actors {

inline constexpr std::size_t tree_heads_bytes_max = std::size_t{16} << 20U;
inline constexpr std::size_t tree_heads_max = 4096;  ///< In each list.

struct keyed_note {
  messages::verification_key key;
  messages::signed_note note;

  bool operator==(const keyed_note&) const = default;
};

/// Two heads of one size with different roots, both signed with `key`.
struct fork_proof {
  messages::verification_key key;
  messages::signed_note first;
  messages::signed_note second;

  bool operator==(const fork_proof&) const = default;
};

/// The content of tree-heads.json.
struct tree_heads {
  keyed_note own{};                     ///< The last head of this log that its author has signed.
  std::vector<keyed_note> cosigned{};   ///< By witness: the last head of this log that it cosigned.
  std::vector<keyed_note> witnessed{};  ///< By other log: the last head cosigned here.
  std::vector<fork_proof> forks{};      ///< Of other logs.

  bool operator==(const tree_heads&) const = default;
};

/// What the origins of the logs of this key begin with.
std::string origin_prefix(const messages::verification_key& key);

std::string to_json(const tree_heads& heads);

/// Checks the form and every signature. Errors: one sentence.
messages::result<tree_heads, std::string> parse_tree_heads(std::string_view text);

}  // namespace starling::actors
