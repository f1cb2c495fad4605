#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

#include "actors/exchange/shards/shard_context.hpp"
#include "actors/exchange/shards/shard_inputs.hpp"

namespace starling::actors {

/// The answer to a request for a result or its hash; an empty `result` says that there is none.
[[nodiscard]] messages::content answer_with(const messages::shard_request& request,
                                            const messages::tensor& result);

/// The reduce-scatter of one round at one node: collects the shards that it owns, aggregates them
/// and sends the results.
///
/// A regular owner gets its shards unasked. A node that is asked for the result of another shard
/// replaces a lost owner: it requests that shard from the members, and answers those who asked.
class shard_reduce {
 public:
  /// Aggregates one shard; an empty tensor if it cannot.
  using aggregate = std::function<messages::tensor(std::uint32_t, const shard_inputs::taken&)>;

  shard_reduce() = default;
  /// `host`: none for a node that owns nothing.
  shard_reduce(messages::round_number round, const shard_layout& layout,
               std::optional<std::size_t> host);

  [[nodiscard]] shard_inputs& inputs() { return inputs_; }
  [[nodiscard]] const shard_inputs& inputs() const { return inputs_; }
  /// Adds a shard if this node is to aggregate it and has not done so. Returns whether it is new.
  bool add(messages::node_id from, const messages::update_shard& shard);
  /// The shards of `from` that a regular owner still waits for.
  [[nodiscard]] std::vector<std::uint32_t> missing(messages::node_id from) const;

  /// Fixes whose updates count, and their weights. Ascending by sender.
  void start(std::vector<messages::contribution> counted);
  /// Answers a request for a result or its hash, now or when the result is known.
  void request(messages::node_id from, const messages::shard_request& wanted, shard_outbox& out);
  /// After `start`: aggregates each shard whose inputs are there, or will not come.
  void step(const shard_context& context, const aggregate& rule, shard_outbox& out);
  /// Answers all who still wait, from the round's whole result. Empty: the round has none.
  void finish(const messages::tensor& whole, shard_outbox& out);

  [[nodiscard]] const std::vector<messages::contribution>& counted() const { return counted_; }
  [[nodiscard]] bool has_result(std::uint32_t shard) const;
  /// Whether one of its own results is not that shard of `whole`.
  [[nodiscard]] bool differs_from(const messages::tensor& whole) const;

  static auto saved_fields(auto& self) {
    return std::tie(self.round_, self.layout_, self.inputs_, self.counted_, self.duties_);
  }

 private:
  /// One shard that this node aggregates.
  struct duty {
    std::optional<std::size_t> rank;  ///< Of a regular owner.
    std::optional<messages::tensor> result;
    std::map<messages::node_id, messages::shard_part> waiting;
    /// Of a replacement: since when no input has come, and when it asks next.
    std::optional<messages::time_point> idle_since;
    std::optional<messages::time_point> ask_at;

    static auto saved_fields(auto& self) {
      return std::tie(self.rank, self.result, self.waiting, self.idle_since, self.ask_at);
    }
  };

  /// Asks for the inputs that are missing. Returns false once nothing is worth waiting for.
  bool awaits_inputs(std::uint32_t shard, duty& task, const shard_context& context,
                     shard_outbox& out);
  void publish(std::uint32_t shard, duty& task, const messages::tensor& result,
               shard_outbox& out) const;

  messages::round_number round_;
  shard_layout layout_;
  shard_inputs inputs_;
  std::vector<messages::contribution> counted_;
  std::map<std::uint32_t, duty> duties_;
};

}  // namespace starling::actors
