#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/plan/swarm_options.hpp"
#include "messages/security/keys.hpp"
#include "messages/types/result.hpp"

// The numbered lists of a swarm's hosts, signed by its organiser: docs/reference/host-lists.md.

namespace starling::actors {

inline constexpr const char* host_lists_file = "hosts.signed";
inline constexpr std::size_t host_lists_bytes_max = std::size_t{16} << 20U;  ///< Of the file.
inline constexpr std::size_t host_lists_max = 4096;
inline constexpr std::size_t listed_hosts_max = 1000;  ///< In one list, as in `hosts.list`.

/// What makes a host a member. Its address is no part of that, so it can move without a new list.
struct listed_host {
  std::string name;
  std::string peer;  ///< Its peer id in lowercase, or "invited by" and names.
  std::uint64_t nodes = 0;
  std::uint8_t role = 0;  ///< A `host_role`.
  std::string gateway;

  bool operator==(const listed_host&) const = default;
  [[nodiscard]] bool is_seat() const { return peer.starts_with("invited by "); }
};

struct host_list {
  std::uint64_t number = 0;
  std::vector<listed_host> hosts;  ///< In the order of `hosts.list`, which numbers the nodes.
  bool forced = false;             ///< It takes effect without a majority of its predecessor.

  bool operator==(const host_list&) const = default;
};

struct host_lists {
  std::string organiser;       ///< The public key that has signed them, in hexadecimal.
  std::vector<host_list> all;  ///< Numbered 1, 2, 3 and so on; never empty.

  bool operator==(const host_lists&) const = default;
  [[nodiscard]] const host_list& latest() const;
};

std::vector<listed_host> listed_hosts(const std::vector<host_options>& hosts);

/// Returns 64 hexadecimal digits that depend on every field of the list.
std::string hash_of(const host_list& list);

/// Whether both have the same organiser and `newer` begins with all lists of `older`.
[[nodiscard]] bool extends(const host_lists& newer, const host_lists& older);

/// Whether a name and key of `before` is missing in `after`: a host was removed or has a new key.
/// Seats do not count.
[[nodiscard]] bool removes_host(const std::vector<listed_host>& after,
                                const std::vector<listed_host>& before);

/// Returns the content of `host_lists_file`, in format version 1. It checks nothing.
std::string sign_host_lists(const std::vector<host_list>& all, const std::string& swarm,
                            const messages::signing_pair& organiser);

/// Reads the content of `host_lists_file`. Anybody can sign one: the caller decides whether it
/// trusts `organiser`, for example with `extends`.
///
/// Errors: a sentence without the file's name, for another format or swarm, a wrong signature, a
///         gap in the numbers, an invalid host or an exceeded limit.
messages::result<host_lists, std::string> read_host_lists(std::string_view content,
                                                          const std::string& swarm);

/// The same, whichever swarm they were signed for.
messages::result<host_lists, std::string> read_host_lists_of_any_swarm(std::string_view content);

}  // namespace starling::actors
