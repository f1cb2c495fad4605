#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <tuple>
#include <vector>

#include "actors/core/reports/member_report.hpp"
#include "actors/exchange/shards/shard_layout.hpp"
#include "messages/vocabulary/contribution.hpp"
#include "messages/vocabulary/round_messages.hpp"

namespace starling::actors {

/// The list that announces `update`, which must be float32 and of the layout's size.
[[nodiscard]] messages::shard_list list_of(const messages::model_update& update,
                                           const shard_layout& layout);

/// The parts of the members' updates that one node has received in one round.
///
/// Holds, for each sender, one list and one copy of each shard, or a whole update. The caller
/// decides whose messages and which shards are added.
class shard_inputs {
 public:
  shard_inputs() = default;
  explicit shard_inputs(const shard_layout& layout) : layout_(layout) {}

  /// Whether the list is one of an update of this layout.
  [[nodiscard]] bool fits(const messages::shard_list& list) const;
  /// Adds a list that fits. It replaces a different earlier list and that list's shards: a sender
  /// that has restarted makes a new update.
  void add(messages::node_id from, const messages::shard_list& list);
  /// Returns false if the shard was already there. It may come before its list.
  bool add(messages::node_id from, const messages::update_shard& shard);
  /// Adds a whole update of the layout's size, in place of all that came from the sender.
  void add_whole(messages::node_id from, const messages::tensor& parameters);

  /// Null if none has come.
  [[nodiscard]] const messages::shard_list* list(messages::node_id from) const;
  /// Whether `from` has announced a list other than this one.
  [[nodiscard]] bool contradicts(messages::node_id from, const messages::shard_list& list) const;
  /// Whether the sender's part of a shard is there, usable or not.
  [[nodiscard]] bool has(messages::node_id from, std::uint32_t shard) const;
  [[nodiscard]] bool has_whole(messages::node_id from) const;
  /// Whether something new came from the sender since the last call.
  bool take_progress(messages::node_id from);

  struct taken {
    std::vector<messages::contribution> usable;  ///< In the order of `counted`.
    std::vector<refused_proposal> rejected;  ///< Of the wrong size, not finite, or not as listed.
  };
  /// Removes one shard of each of `counted`, and returns those contributions with the shard as
  /// their parameters. Senders whose shard has not come are left out.
  [[nodiscard]] taken take(std::uint32_t shard, std::span<const messages::contribution> counted);

  static auto saved_fields(auto& self) { return std::tie(self.layout_, self.senders_); }

 private:
  struct sender {
    std::optional<messages::shard_list> list;
    std::map<std::uint32_t, messages::tensor> shards;  ///< Empty tensor: it had the wrong size.
    messages::tensor whole;
    bool progress = false;

    static auto saved_fields(auto& self) {
      return std::tie(self.list, self.shards, self.whole, self.progress);
    }
  };

  [[nodiscard]] std::optional<messages::refusal> check(const sender& from, std::uint32_t shard,
                                                       const messages::tensor& values) const;

  shard_layout layout_;
  std::map<messages::node_id, sender> senders_;
};

}  // namespace starling::actors
