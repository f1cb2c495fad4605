#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>

#include "actors/core/plan/plan.hpp"

namespace starling::actors {

/// `auto` does not shard a smaller update: the second hop would cost more than the bytes saved.
inline constexpr std::size_t sharded_bytes_min = std::size_t{1} << 20U;

/// How the nodes of a mesh exchange their updates.
struct exchange_choice {
  std::size_t shards = 0;  ///< 0: the full exchange.
  std::size_t owners = 0;  ///< Of each shard.
  std::string reason;      ///< Why, as a clause.
};

/// Why the aggregation of this run cannot work on slices of the updates; none if it can. A rule
/// that is changed while the run is under way needs its own check.
[[nodiscard]] std::optional<std::string> needs_whole_updates(const plan& run);

/// Why these peers cannot aggregate by shards even if told to; none if they can.
[[nodiscard]] std::optional<std::string> prevents_shards(const plan& run);

/// How many lying owners a shard must withstand under `rule`. The median withstands any minority
/// whatever f is, so without a stated f its owners must do the same.
[[nodiscard]] std::size_t lying_owners_max(const rule_in_force& rule, std::size_t nodes,
                                           std::size_t hosts);

/// The exchange for updates of `elements` floats. It assumes that the hosts of the swarm file run
/// as separate processes. `elements` 0: unknown, and assumed to be large.
[[nodiscard]] exchange_choice choose_exchange(const plan& run, std::size_t elements);

/// The exchange that the nodes of this process use in `round`: `choose_exchange`, given the hosts
/// that have connected and the rule in force.
[[nodiscard]] exchange_choice exchange_in(const plan& run, messages::round_number round,
                                          std::size_t elements);

/// For example "sharded, 6 shards with 1 owner each (exchange.shards is on)".
[[nodiscard]] std::string describe(const exchange_choice& choice);

/// Tells the user which exchange a mesh uses, after the first round and whenever it changes.
class exchange_log {
 public:
  /// Copies what it needs of `run`, and shares its rules, presence and counters.
  explicit exchange_log(const plan& run);
  /// One line, or nothing. The full exchange is not announced where shards were never an option.
  [[nodiscard]] std::string after(messages::round_number round);

 private:
  std::shared_ptr<plan> run_ = std::make_shared<plan>();
  std::string last_;
};

}  // namespace starling::actors
