#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <span>
#include <tuple>
#include <vector>

#include "messages/vocabulary/shard_messages.hpp"

namespace starling::actors {

/// What the owners of one shard have said about its result, and which value to take.
///
/// A result is taken once f + 1 owners vouch for it, so that one of them is honest. If that can no
/// longer happen, the value is the coordinate-wise median of all owners' results, which lies
/// between those of two honest owners. Each owner has one vote.
class shard_vote {
 public:
  struct request {
    messages::node_id owner;
    messages::shard_part part;

    bool operator==(const request&) const = default;
  };
  struct decision {
    messages::tensor values;        ///< Empty: not decided.
    bool disputed = false;          ///< `values` is the median of results that differ.
    bool impossible = false;        ///< Fewer than f + 1 owners are left.
    std::vector<request> requests;  ///< What is needed and was not asked for before.
  };

  /// Notes that `owner` sends `part` unasked.
  void expect(messages::node_id owner, messages::shard_part part);
  /// Both return false if they add nothing. A result overrides its owner's earlier hash.
  bool add(messages::node_id owner, const messages::shard_hash& hash);
  bool add(messages::node_id owner, const messages::tensor& result);
  [[nodiscard]] bool has_result(messages::node_id owner) const;

  /// `owners`: the at most 2f + 1 that are not lost, in the public order. `impatient`: also ask
  /// those that would not be needed if the others answered.
  [[nodiscard]] decision decide(std::span<const messages::node_id> owners, std::size_t byzantine,
                                bool impatient);
  /// What these owners were asked for, or send unasked, and has not come.
  [[nodiscard]] std::vector<request> outstanding(std::span<const messages::node_id> owners) const;

  static auto saved_fields(auto& self) { return std::tie(self.votes_); }

 private:
  struct owner_vote {
    std::optional<messages::shard_hash> hash;
    messages::tensor result;
    bool hash_due = false;
    bool result_due = false;

    static auto saved_fields(auto& self) {
      return std::tie(self.hash, self.result, self.hash_due, self.result_due);
    }
  };

  /// The hash that most owners vouch for, and their number.
  [[nodiscard]] std::pair<messages::shard_hash, std::size_t> leading();
  void ask(messages::node_id owner, messages::shard_part part, decision& out);
  void ask_for_result(std::span<const messages::node_id> owners, const messages::shard_hash* agreed,
                      bool impatient, decision& out);
  void settle_dispute(std::span<const messages::node_id> owners, decision& out);

  std::map<messages::node_id, owner_vote> votes_;
};

}  // namespace starling::actors
