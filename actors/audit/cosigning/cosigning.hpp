#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/audit/cosigning/cosign_message.hpp"
#include "actors/audit/log/tree_heads.hpp"
#include "messages/types/time.hpp"

namespace starling::actors {

/// Asks the other hosts to cosign the heads of this host's log, and cosigns theirs.
///
/// At most one request to each witness is unanswered. A witness cosigns one log per host while it
/// runs, and only heads that extend the last one that it has cosigned.
class cosigning {
 public:
  /// What a request is given to be answered, before the exchange starts again.
  static constexpr std::chrono::seconds answer_within{3};

  struct options {
    std::size_t hosts = 0;
    std::string origin{};         ///< Of this host's log; empty: it has none, and only witnesses.
    messages::duration period{};  ///< Between two requests to one witness.
    bool is_restored = false;     ///< The log may replace one that this run's witnesses have seen.
  };
  struct response {
    std::optional<cosign_message> reply{};  ///< May be sent at once.
    std::string finding{};                  ///< What the user must know about the sender.
  };
  using outbox = std::vector<std::pair<std::size_t, cosign_message>>;

  /// The references outlive it. The owner appends to `tree`; this changes the lists of `heads`.
  cosigning(options how, const messages::signing_pair& key, const messages::merkle_tree& tree,
            tree_heads& heads);

  /// Returns what to send before anything else.
  std::optional<cosign_message> connected(std::size_t host);
  void lost(std::size_t host);
  /// `key`: that of the host, which the caller has authenticated.
  response receive(std::size_t host, const messages::verification_key& key,
                   const cosign_message& message, messages::wall_time now);

  /// What may be sent once the log and `heads` are on disk. `signs`: the log can be written.
  outbox take_messages(messages::time_point now, bool signs);
  /// The log is complete: its last head goes to every witness at once.
  void finish() { finished_ = true; }
  /// Whether every connected witness has answered the last head. `others_too`: and no connected
  /// host will ask this one for a cosignature.
  [[nodiscard]] bool settled(bool others_too) const;

 private:
  /// The other host as a witness of this log, during one connection.
  struct witness {
    std::optional<std::uint64_t> known{};  ///< None: it has not answered, and may never.
    bool confirmed = false;                ///< It has cosigned this log's head of that size.
    bool waiting = false;
    bool done = false;
    messages::time_point asked_at{};
    std::uint64_t offered = 0;  ///< The size of the last head that it was asked to cosign.
  };
  /// The other host as the author of a log.
  struct author {
    bool will_ask = false;
    std::string origin{};  ///< Of the log that has been cosigned in this process.
    std::optional<cosign_message> cosignature{};
  };
  struct peer {
    witness as_witness{};
    author as_author{};
    bool reported_rejection = false;
    bool reported_fault = false;
  };

  [[nodiscard]] cosign_message hello() const;
  response answer_request(peer& from, const messages::verification_key& key,
                          const cosign_message& request, messages::wall_time now);
  /// Why the head must not be cosigned; empty where it may. Keeps the proof of a fork.
  std::string find_fault(const author& from, const keyed_note& offered, const keyed_note* last);
  void take_cosignature(witness& from, const messages::verification_key& key,
                        const std::string& text);
  std::optional<cosign_message> next_request(witness& to, messages::time_point now, bool signs);
  keyed_note* last_witnessed(const messages::verification_key& key, const std::string& origin);

  options options_;
  const messages::signing_pair& key_;
  const messages::merkle_tree& tree_;
  tree_heads& heads_;
  std::vector<peer> peers_;
  bool finished_ = false;
};

}  // namespace starling::actors
