#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "actors/core/plan/population_schedule.hpp"
#include "actors/core/plan/swarm_options.hpp"
#include "messages/types/time.hpp"

namespace starling::actors {

/// Groups of nodes that sampling draws as a whole.
struct node_groups {
  std::vector<std::uint32_t> group_of;  ///< By node; `count` or more: it is in none.
  std::size_t count = 0;

  /// How many a round draws: max(1, round(sample · count)).
  [[nodiscard]] std::size_t drawn(double sample) const;
};

/// Who works in a round and who is kept from it; a pure function of the options and of what was
/// changed before the round began, so all members agree.
class round_roster {
 public:
  explicit round_roster(const swarm_options& options) : round_roster(options, options.population) {}
  round_roster(const swarm_options& options, const population_options& events,
               const node_groups* groups = nullptr)
      : options_(&options), events_(&events), groups_(groups) {}

  /// Whether `node` works in `round`: it is active, and among the sampled, which are exactly
  /// max(1, round(sample · nodes)), or that share of the groups.
  [[nodiscard]] bool drawn(messages::node_id node, messages::round_number round) const;
  /// All of whom that is true, ascending. Cost: follows their number, not that of the nodes.
  [[nodiscard]] std::vector<messages::node_id> all_drawn(messages::round_number round) const;
  /// Whether particles ever move.
  [[nodiscard]] bool any_move() const { return !events_->move.empty(); }
  /// Whether `node` lives with an observer: it never works.
  [[nodiscard]] bool observes(messages::node_id node) const;
  /// How many nodes do.
  [[nodiscard]] std::size_t observers() const;
  /// How many nodes vote, where nodes do: all but those of seats, which stand behind all others.
  [[nodiscard]] std::size_t voters() const;
  /// Whether `node` has a particle in `round`: it has been spawned, and neither retired nor moved.
  [[nodiscard]] bool active(messages::node_id node, messages::round_number round) const;
  /// The nodes without a particle in `round`, ascending.
  [[nodiscard]] std::vector<messages::node_id> idle(messages::round_number round) const;

  /// Where the particle of `node` goes in `round`, and whose particle comes; none: it stays.
  [[nodiscard]] std::optional<messages::node_id> moves_to(messages::node_id node,
                                                          messages::round_number round) const;
  [[nodiscard]] std::optional<messages::node_id> comes_from(messages::node_id node,
                                                            messages::round_number round) const;
  /// The last round up to `round` in which a new particle begins at `node`; none: it has its first.
  [[nodiscard]] std::optional<messages::round_number> spawned(messages::node_id node,
                                                              messages::round_number round) const;
  /// Whether an injected fault keeps `node` away in `round`: its own absences, or being among the
  /// exactly round(absent · nodes) that are drawn.
  [[nodiscard]] bool away(messages::node_id node, messages::round_number round) const;
  /// Whether its actor is to crash in `round`.
  [[nodiscard]] bool crashes(messages::node_id node, messages::round_number round) const;
  /// Emulated duration of its local work; 0: as long as it takes.
  [[nodiscard]] messages::duration work(messages::node_id node) const;

 private:
  /// Nodes that stand together, and how many of them a round draws.
  struct stratum {
    std::uint64_t first, size, drawn, seed;
  };
  [[nodiscard]] stratum stratum_of(messages::node_id node, messages::round_number round) const;
  [[nodiscard]] std::uint64_t share(double fraction) const;
  [[nodiscard]] bool among(std::uint64_t count, messages::node_id node, std::uint64_t seed) const;

  const swarm_options* options_;
  const population_options* events_;
  const node_groups* groups_;  ///< Null: sampling draws single nodes.
};

}  // namespace starling::actors
