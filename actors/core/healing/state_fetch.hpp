#pragma once

#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "actors/core/plan/plan.hpp"
#include "messages/vocabulary/round_messages.hpp"

namespace starling::actors {

/// Asks other nodes for the state of the run until enough vouch for one, or all have been asked.
///
/// A state is accepted if more than f nodes have sent the same one. Otherwise it is the
/// coordinate-wise median of 2 f + 1 states, so every number lies between two honest ones.
class state_fetch {
 public:
  struct options {
    messages::round_number first;   ///< Earlier states are of no use.
    messages::round_number last;    ///< Of the run.
    std::size_t liars = 0;          ///< f.
    std::size_t wanted = 1;         ///< At least 2 f + 1; more are used if there are any.
    messages::tensor like{};        ///< Has the size and precision of a state; empty: unknown.
    messages::duration patience{};  ///< Between two requests to one node.
  };

  /// What the owner knows now.
  struct surroundings {
    std::vector<messages::node_id> holders;  ///< Those within reach, the preferred one first.
    bool any_gone = false;                   ///< Others may still connect.
    bool held = false;                       ///< Too few hosts are there to give up.
    /// Whether its answer may be delayed by its work, or be under way.
    std::function<bool(messages::node_id)> is_busy{};
  };

  state_fetch(options how, messages::time_point now)
      : how_(std::move(how)), began_(now), due_(now) {}

  /// An empty model says that the sender has no state of `first` or later.
  void hear(messages::node_id from, const messages::model_snapshot& answer);
  /// Returns whom to ask now.
  [[nodiscard]] std::vector<messages::node_id> step(const surroundings& known,
                                                    messages::time_point now);
  [[nodiscard]] messages::time_point next_deadline() const { return due_; }

  [[nodiscard]] bool done() const { return done_; }
  /// Once `done`; none: too few nodes have one.
  [[nodiscard]] const std::optional<messages::model_snapshot>& state() const { return state_; }
  /// The latest round that any node has claimed.
  [[nodiscard]] messages::round_number furthest() const;
  [[nodiscard]] messages::round_number first() const { return how_.first; }

 private:
  struct request {
    messages::time_point sent;
    unsigned attempts = 0;  ///< Without an answer.
    bool is_open = true;
  };

  /// Accepts a state if the offers allow it; a median needs `count` of them.
  void decide(std::size_t count);

  options how_;
  messages::time_point began_;
  messages::time_point due_;
  std::map<messages::node_id, request> requests_;
  std::map<messages::node_id, messages::model_snapshot> offers_;
  std::optional<messages::model_snapshot> state_;
  bool done_ = false;
};

/// Whether a root that starts looks for a later model among the nodes first.
[[nodiscard]] bool root_fetches_model(const plan& run);

/// For a member that wants a state of round `first` or later, and has `own`.
[[nodiscard]] state_fetch::options fetch_options_of(const plan& run, messages::round_number first,
                                                    messages::tensor own);
[[nodiscard]] state_fetch::surroundings surroundings_of(const plan& run, messages::node_id self);

}  // namespace starling::actors
