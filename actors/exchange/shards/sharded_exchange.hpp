#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <tuple>
#include <vector>

#include "actors/core/reports/effects.hpp"
#include "actors/exchange/shards/early_shards.hpp"
#include "actors/exchange/shards/shard_aggregator.hpp"
#include "actors/exchange/shards/shard_gather.hpp"
#include "actors/exchange/shards/shard_reduce.hpp"

namespace starling::actors {

/// One node's part in sharded aggregation: docs/protocols/shards.md.
///
/// The node keeps deciding whose updates count in a round, and when. It does so on *summaries*:
/// updates with a single number in place of their parameters.
class sharded_exchange {
 public:
  /// Null where the nodes of this run always exchange whole updates.
  static std::unique_ptr<sharded_exchange> make(messages::node_id self,
                                                const std::shared_ptr<const plan>& shared);
  sharded_exchange(messages::node_id self, std::shared_ptr<const plan> shared);

  /// Abandons the open round, and opens the next if it is to be sharded.
  void open(messages::round_number round, std::size_t elements, effects& out);
  /// Ends the open round without a result, and tells those who wait for this node.
  void abandon(effects& out);
  [[nodiscard]] bool is_open() const { return open_; }
  /// The last round given to `open`.
  [[nodiscard]] messages::round_number round() const { return round_; }
  [[nodiscard]] const shard_layout& layout() const { return layout_; }
  [[nodiscard]] early_shards& early() { return early_; }
  [[nodiscard]] shard_aggregator& aggregator() { return aggregator_; }

  // Sending updates: sharded_exchange_sends.cpp.

  /// Sends the list to all and each shard to its regular owners. An update that cannot be used goes
  /// whole, to be rejected as such.
  void send_update(const messages::model_update& own, effects& out) const;
  /// Answers a request for the list or a shard of `own`, also after its round.
  void send_part(messages::node_id to, const messages::model_update& own,
                 const messages::shard_request& wanted, effects& out) const;
  /// Asks a member for what has not come of its update.
  void request_update(messages::node_id from, effects& out);
  /// Answers a request for a result of a round that is not open.
  void send_past_result(messages::node_id to, const messages::shard_request& wanted,
                        effects& out) const;
  [[nodiscard]] bool has_result_of(messages::round_number round) const {
    return result_round_ == round && !result_.empty();
  }
  /// All nodes have begun a later round, so none will ask for the last result.
  void release_result() { result_ = {}; }

  // The open round.

  /// Its number is not finite, or missing, where the update's parameters are unusable.
  [[nodiscard]] messages::model_update summary_of(const messages::model_update& whole) const;
  /// For a whole update whose summary was accepted.
  void add_whole(messages::node_id from, const messages::tensor& parameters);
  /// Takes any message of the open round but a request for the node's own update. Returns the
  /// sender's summary once all that this node needs of its update is there.
  [[nodiscard]] std::optional<messages::model_update> receive(const messages::letter& message,
                                                              effects& out);
  /// The updates that count are known. `counted`: their summaries. `combined`: what the rule made
  /// of those. `late`: whose did not come.
  void start_gather(std::vector<messages::contribution> counted, messages::combination combined,
                    std::vector<messages::node_id> late, messages::time_point now);

  struct outcome {
    jury::verdict decided;                    ///< Its parameters are the round's fragment.
    std::size_t accepted = 0;                 ///< Updates that counted.
    std::vector<messages::node_id> disputed;  ///< Whose lists may differ between nodes.
  };
  /// After `start_gather`, at each event. Closes the round when it returns an outcome.
  [[nodiscard]] std::optional<outcome> step(jury& rules, messages::time_point now, effects& out);
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const { return review_at_; }
  /// For a snapshot.
  void exchange(archive& a);

 private:
  [[nodiscard]] shard_context context(messages::time_point now) const;
  [[nodiscard]] bool has_update(messages::node_id from) const;
  [[nodiscard]] std::optional<messages::model_update> receive_update(messages::node_id from,
                                                                     const messages::content& what);
  void receive_result(messages::node_id from, const messages::content& what, shard_outbox& box);
  /// Sends the messages for others, and takes those for this node. Returns whether it took any.
  bool deliver(shard_outbox box, effects& out);
  void send_to_others(const shard_outbox& box, effects& out) const;
  void reject(const refused_proposal& rejection);
  [[nodiscard]] outcome close(effects& out);
  void reset_round();

  messages::node_id self_;
  std::shared_ptr<const plan> plan_;
  /// Before a crash, this node may have signed lists for earlier rounds. A second one would look
  /// like a lie, so there it sends whole updates.
  messages::round_number first_listed_;
  early_shards early_;
  shard_aggregator aggregator_;
  messages::round_number result_round_;
  messages::tensor result_;  ///< Of `result_round_`, for nodes that still gather it.

  messages::round_number round_;
  bool open_ = false;
  shard_layout layout_;
  shard_reduce reduce_;
  shard_gather gather_;
  std::optional<messages::combination> combined_;  ///< Of the summaries; set while it gathers.
  std::optional<messages::time_point> review_at_;
  std::vector<refused_proposal> rejected_;
  std::vector<messages::node_id> disputed_;
};

}  // namespace starling::actors
