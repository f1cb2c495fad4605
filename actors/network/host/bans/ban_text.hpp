#pragma once

#include <cstddef>
#include <filesystem>
#include <map>
#include <string>
#include <string_view>

#include "messages/security/peer_id.hpp"
#include "messages/types/result.hpp"

namespace starling::actors {

/// Who is kept out, and why.
using banned_peers = std::map<messages::peer_id, std::string>;

inline constexpr std::size_t ban_text_max = std::size_t{16} << 20U;  ///< Bytes.

/// Where `hosts.bans` names no file: `swarm.bans` beside `swarm.yaml`.
inline std::filesystem::path default_ban_file(std::filesystem::path swarm_file) {
  return swarm_file.replace_extension(".bans");
}

/// A line for each: its peer id in hexadecimal digits, and the reason.
std::string to_text(const banned_peers& all);
/// Blank lines and lines from '#' on are skipped.
/// Errors: a sentence with the line that is none.
messages::result<banned_peers, std::string> banned_from_text(std::string_view text);

}  // namespace starling::actors
