#pragma once

#include <cstddef>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "actors/network/host/evidence/signed_update.hpp"

namespace starling::actors {

/// The offence of signing two different shard lists for one node and round.
inline constexpr std::string_view two_lists_offence = "two_shard_lists";

/// A shard list whose signature has been verified.
struct proven_list {
  messages::peer_id by;
  std::string swarm;
  messages::wall_time at{};  ///< By the signer's clock.
  messages::node_id from;
  messages::node_id to;
  messages::shard_list what;
};

/// Errors: one sentence that says why this is no signed shard list.
messages::result<proven_list, std::string> examine_list(const signed_update& shown);
/// Whether one host has signed both for the same node and round, and they differ.
bool contradict(const proven_list& a, const proven_list& b);
/// The message in a forwarded list, unverified; none unless it is a shard list.
std::optional<messages::letter> list_in(const messages::forwarded_list& forwarded);

/// Keeps the shard lists that one other host has signed on the current connection, and finds the
/// ones that contradict each other.
///
/// Memory: `rounds_kept` lists of at most `list_bytes_max` for each node of that host.
class list_witness {
 public:
  static constexpr std::size_t rounds_kept = 4;
  static constexpr std::size_t list_bytes_max = std::size_t{64} << 10U;
  static constexpr std::size_t conflicts_max = 8;  ///< Reported of one node, in a run.

  struct conflict {
    messages::node_id from;
    messages::round_number round;
    signed_update first;
    signed_update second;
  };

  /// Forgets the lists of earlier connections, and ignores those signed before `greeted_at`: a host
  /// that has restarted may repeat a round with another list.
  void restart(messages::wall_time greeted_at);
  /// A list that the host has sent to this one, from a node that lives there.
  std::optional<conflict> receive(const messages::letter& message, signed_update proof);
  /// A list that a third host says it has received. Cost: two signature checks if it differs.
  std::optional<conflict> compare(const messages::forwarded_list& forwarded);
  /// The list to forward to third hosts; each is given once.
  std::optional<messages::forwarded_list> forward(messages::node_id from,
                                                  messages::round_number round);

 private:
  struct entry {
    messages::shard_list what;
    signed_update proof;
    bool forwarded = false;
    bool reported = false;
  };
  struct node_lists {
    std::deque<entry> kept{};
    std::size_t conflicts = 0;
  };
  entry* find(messages::node_id from, messages::round_number round);
  std::optional<conflict> report(messages::node_id from, entry& first, signed_update second);

  messages::wall_time greeted_at_{};
  std::map<messages::node_id, node_lists> by_node_;
};

}  // namespace starling::actors
