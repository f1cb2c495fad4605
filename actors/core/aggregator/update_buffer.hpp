#pragma once

#include <deque>
#include <map>
#include <optional>
#include <span>
#include <tuple>
#include <vector>

#include "actors/core/plan/swarm_options.hpp"
#include "messages/vocabulary/contribution.hpp"

namespace starling::actors {

/// Changes that members have made to older models, as changes of the present one.
///
/// A member has one place in it, for the mean of its answers: a fast liar is still one of those
/// whom the rule sees.
///
/// Memory: `staleness_max` + 1 models, and one for each member in it.
/// Paper:  Nguyen et al., "Federated learning with buffered asynchronous aggregation", 2022.
class update_buffer {
 public:
  /// `options` must outlive it.
  explicit update_buffer(const swarm_options& options) : options_(&options) {}

  /// From round `first` on, calls carry `model`; empty: members begin with their own.
  void publish(messages::round_number first, messages::tensor model);

  struct version {
    messages::tensor model;
    std::uint64_t staleness = 0;  ///< How many were published after it.
  };
  /// What the call of a round carried; none where that is too stale.
  [[nodiscard]] std::optional<version> called_with(messages::round_number round) const;
  /// Shape: `answer` is as the models are.
  /// `statistics`: the positions of running statistics, which are values and not changes.
  void add(messages::contribution answer, const version& from,
           std::span<const std::size_t> statistics = {});

  [[nodiscard]] std::size_t members() const { return held_.size(); }
  [[nodiscard]] std::size_t answers() const { return answers_; }
  /// Empties it. Ascending by sender.
  std::vector<messages::contribution> take();

  /// The answers that wait for the next step: what a checkpoint holds of it.
  auto waiting() { return std::tie(held_, answers_); }
  /// What a snapshot holds of it; see actors/core/checkpoint/archive.hpp.
  static auto saved_fields(auto& self) { return std::tie(self.models_, self.held_, self.answers_); }

 private:
  struct place {
    messages::contribution mean;
    std::size_t answers = 0;

    static auto saved_fields(auto& self) { return std::tie(self.mean, self.answers); }
  };
  const swarm_options* options_;
  std::deque<std::pair<messages::round_number, messages::tensor>> models_;  ///< The latest first.
  std::map<messages::node_id, place> held_;
  std::size_t answers_ = 0;
};

}  // namespace starling::actors
